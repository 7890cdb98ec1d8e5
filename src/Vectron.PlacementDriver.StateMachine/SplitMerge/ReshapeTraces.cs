using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// What the workers report in a freeze about a split or merge of the frozen state. The lost state may have changed the
/// routes, and the successors then have writes that the origins lack, although the origins still run for a moment.
/// </summary>
/// <remarks>
/// A seal raises an origin's epoch by one, and either ending raises it by another. Only an abort raises the successors'
/// epoch with it. Each heartbeat replaces what its worker has said, because a list may have been half applied.
/// </remarks>
/// <param name="OriginEpoch">The first origin's epoch before the seal. A restore does not raise this copy.</param>
/// <param name="SuccessorEpoch">The epoch with which the successors form.</param>
public sealed record ReshapeTraces(ulong OriginEpoch, ulong SuccessorEpoch)
{
    /// <summary>The workers whose lists say that the routes have changed.</summary>
    public ImmutableArray<ulong> CompletedOn { get; init; } = [];

    /// <summary>The other workers whose lists have ended the seal. The origin may have taken writes since.</summary>
    public ImmutableArray<ulong> ReopenedOn { get; init; } = [];

    /// <summary>The successors that have everything up to the seal.</summary>
    public ImmutableArray<ulong> Finished { get; init; } = [];

    /// <summary>Returns traces without any report, for the epochs that the workers will get.</summary>
    internal static ReshapeTraces Of(Shard origin, Shard successor) =>
        new(origin.Sealed ? origin.Epoch - 1 : origin.Epoch, successor.Epoch);

    /// <summary>Records a heartbeat that arrives in a freeze.</summary>
    internal static void ApplyHeartbeat(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        foreach (var reshape in draft.Reshapes.Values)
        {
            var origin = draft.FindShard(reshape.Id)!;
            if (reshape.Traces is { } traces && origin.Replicas.Contains(heartbeat.WorkerId))
            {
                draft.Put(reshape with { Traces = traces.WithReports(reshape, heartbeat) });
            }
        }
    }

    private static ImmutableArray<ulong> With(ImmutableArray<ulong> workerIds, ulong workerId, bool isMember) =>
        isMember ? [.. workerIds.Union([workerId]).Order()] : workerIds.Remove(workerId);

    private ReshapeTraces WithReports(ShardReshape reshape, RecordHeartbeat heartbeat)
    {
        var originEpoch = heartbeat.Progress.FirstOrDefault(report => report.ShardId == reshape.Id).ShardEpoch;
        var unretiredIds = heartbeat.Progress.Where(report => report.ShardEpoch == SuccessorEpoch)
            .Select(report => report.ShardId)
            .Intersect(reshape.Successors)
            .ToArray();
        var isCompleted = originEpoch == OriginEpoch + 2 && unretiredIds.Length > 0;

        var ledIds = heartbeat.Leaders.Where(report => report.LeaderId == heartbeat.WorkerId)
            .Select(report => report.ShardId);
        var finishedIds = heartbeat.Origins.Where(report => report.SealedEpoch != 0)
            .CountBy(report => report.ShardId)
            .Where(origins => origins.Value == reshape.Origins.Length)
            .Select(origins => origins.Key)
            .Intersect(unretiredIds);
        return this with
        {
            CompletedOn = With(CompletedOn, heartbeat.WorkerId, isCompleted),
            ReopenedOn = With(ReopenedOn, heartbeat.WorkerId, !isCompleted && originEpoch > OriginEpoch + 1),
            Finished = [.. Finished.Except(ledIds).Union(finishedIds).Order()],
        };
    }
}
