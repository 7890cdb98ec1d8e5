using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// Plays a <c>scrub</c> or <c>repair</c> step. A scenario's workers answer no calls, so <c>vectron-pd</c> cannot read
/// them. This class reads them instead, and leaves every decision to the code of those commands.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="step">The step.</param>
/// <param name="send">Repeats a request until it succeeds or fails with the given status.</param>
internal sealed class ScenarioScrub(
    SimulatedCluster cluster, ScenarioStep step, Action<IMessage, StatusCode?, Action<DriverCallResult>> send)
{
    // Few enough for one record, and for one page of the second listing.
    private const int ShardsPerBatch = 100;
    private const int MaxLinesShown = 3;

    /// <summary>Begins with the first shards.</summary>
    public void Start() => ScrubShardsAfter(shardId: 0);

    private void ScrubShardsAfter(ulong shardId) => List(new() { All = true, AfterShardId = shardId }, page =>
    {
        ImmutableArray<ShardCopies> shards = [.. page.Take(ShardsPerBatch).Select(RepairPlan.WithReplicasOnly)];
        if (shards.IsEmpty)
        {
            return;
        }

        var (scrub, record) = new ExactScrub(cluster.ReadForScrub).Run(shards);
        var ids = new ShardIdList { ShardIds = { shards.Select(shard => shard.ShardId) } };
        Change(record, () => List(new() { Listed = ids }, listed =>
        {
            Conclude(shards, scrub, listed);
            ScrubShardsAfter(shards[^1].ShardId);
        }));
    });

    private void Conclude(ImmutableArray<ShardCopies> shards, ScrubOutcome scrub, ImmutableArray<ShardCopies> listed)
    {
        CopyResult[] problems = [.. scrub.GetProblems()];
        cluster.Log($"compared {Plural.Of(scrub.Shards, "shard")}; copies that are not ok: {problems.Length}");
        if (step.Do == StepKind.Scrub)
        {
            Show(problems.Select(copy => copy.Describe()));
            Show(DamageAdvice.Describe(scrub, listed));
            return;
        }

        var plan = RepairPlan.Create(shards, scrub, listed, new RepairOrder(WorkerId: null, step.AcceptLoss));
        Show(plan.Repairs.Select(repair => repair.Describe()));
        foreach (var request in plan.CreateRequests())
        {
            Change(request, onDone: () => { });
        }
    }

    private void Show(IEnumerable<string> text)
    {
        string[] lines = [.. text];
        foreach (var line in lines.Take(MaxLinesShown))
        {
            cluster.Log(line);
        }

        if (lines.Length > MaxLinesShown)
        {
            cluster.Log($"and {lines.Length - MaxLinesShown} more");
        }
    }

    private void List(DescribeCopiesRequest request, Action<ImmutableArray<ShardCopies>> onListed) =>
        send(request, null, result => onListed([.. ((DescribeCopiesResponse)result.Response!).Shards]));

    private void Change(IMessage request, Action onDone) => send(request, StatusCode.FailedPrecondition, result =>
    {
        if (result.Status != StatusCode.OK)
        {
            cluster.Log($"refused: {result.Detail}");
        }

        onDone();
    });
}
