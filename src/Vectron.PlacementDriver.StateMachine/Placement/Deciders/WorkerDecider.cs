using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>A decider that checks one condition of the worker, whatever the shard.</summary>
/// <param name="name">The decider's name.</param>
/// <param name="shortReason">Describes the rejected workers after their count, as in "3 joining".</param>
/// <param name="accepts">The condition.</param>
/// <param name="explain">Explains either verdict: why the worker is rejected, or why it is accepted.</param>
internal sealed class WorkerDecider(
    string name,
    MessageCode shortReason,
    Func<Worker, IPlacementState, bool> accepts,
    Func<Worker, IPlacementState, CodedMessage> explain) : IDecider
{
    /// <summary>Rejects workers that have registered but not yet sent a heartbeat.</summary>
    public static WorkerDecider Joined { get; } = new("joined", MessageCode.WorkersJoining,
        accepts: (worker, _) => worker.State != WorkerState.Joining,
        explain: (worker, _) => worker.State == WorkerState.Joining
            ? MessageCode.DeciderNotHeardYet.With(worker.Id)
            : MessageCode.DeciderJoined.With(worker.Id));

    /// <summary>Rejects silent workers.</summary>
    public static WorkerDecider Alive { get; } = new("alive", MessageCode.WorkersUnhealthy,
        accepts: (worker, _) => worker.Healthy,
        explain: (worker, state) => worker.Healthy
            ? MessageCode.DeciderAlive.With(worker.Id)
            : MessageCode.DeciderSilent.With(worker.Id, GetSilentSeconds(worker, state)));

    /// <summary>Rejects workers that send heartbeats but do not serve the replicas they have.</summary>
    public static WorkerDecider Serving { get; } = new("serving", MessageCode.WorkersHanging,
        accepts: (worker, _) => !worker.HasHungReplicas,
        explain: (worker, _) => worker.GetHungShardIds() is { IsEmpty: false } hungShardIds
            ? MessageCode.DeciderHanging.With(worker.Id, hungShardIds.Count, hungShardIds[0])
            : MessageCode.DeciderServing.With(worker.Id));

    /// <summary>Rejects workers that are draining or in maintenance.</summary>
    public static WorkerDecider Staying { get; } = new("staying", MessageCode.WorkersStaying,
        accepts: (worker, _) => !worker.IsDraining && !worker.IsInMaintenance,
        explain: (worker, _) => worker switch
        {
            { IsDraining: true } => MessageCode.DeciderDraining.With(worker.Id),
            { IsInMaintenance: true } => MessageCode.DeciderInMaintenance.With(worker.Id),
            _ => MessageCode.DeciderStays.With(worker.Id),
        });

    /// <summary>Rejects search-only workers, which never hold replicas.</summary>
    public static WorkerDecider Role { get; } = new("role", MessageCode.WorkersSearchOnly,
        accepts: (worker, _) => !worker.IsSearchOnly,
        explain: (worker, _) => worker.IsSearchOnly
            ? MessageCode.DeciderSearchOnly.With(worker.Id)
            : MessageCode.DeciderHoldsReplicas.With(worker.Id));

    /// <summary>
    /// Rejects workers whose assignments are withheld. That has two causes: the worker runs a strange shard, or it has
    /// data that is newer than this cluster's state.
    /// </summary>
    public static WorkerDecider History { get; } = new("history", MessageCode.WorkersOfAnotherHistory,
        accepts: (worker, _) => !worker.AreAssignmentsWithheld,
        explain: (worker, _) => worker switch
        {
            { StrangeShardId: not 0 } => MessageCode.DeciderStrangeShard.With(worker.Id, worker.StrangeShardId),
            { ShowsLaterState: true } => MessageCode.WorkerShowsLaterState.With(worker.Id),
            _ => MessageCode.DeciderOwnHistory.With(worker.Id),
        });

    /// <summary>Rejects workers whose disk is nearly full.</summary>
    public static WorkerDecider Disk { get; } = new("disk", MessageCode.WorkersWithFullDisk,
        accepts: (worker, state) => worker.Load.DiskMilliPercent < state.Settings.DiskHighWaterMilliPercent,
        explain: (worker, state) =>
        {
            var usedPercent = worker.Load.DiskMilliPercent / 1000;
            var limitPercent = state.Settings.DiskHighWaterMilliPercent / 1000;
            return MessageCode.DeciderDisk.With(worker.Id, usedPercent, limitPercent);
        });

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = shortReason.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        accepts(request.Worker, request.Context.State) ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) => explain(request.Worker, request.Context.State);

    private static long GetSilentSeconds(Worker worker, IPlacementState state) =>
        (state.ClockUnixMs - worker.LastHeartbeatUnixMs) / 1000;
}
