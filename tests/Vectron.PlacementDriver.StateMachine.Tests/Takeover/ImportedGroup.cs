using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>One written shard, imported with the factor 3, and its group. Repairs have been resumed.</summary>
internal sealed class ImportedGroup
{
    private readonly ulong[] workerIds;

    public ImportedGroup(ulong epoch, ulong[] replicas, int featureLevel = FeatureLevels.Newest)
    {
        workerIds = replicas;
        Members = [.. replicas];
        Cluster = new TestCluster(featureLevel);
        Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        Apply(ImportSamples.ImportWithShards(ImportSamples.Shard(1, 0, ulong.MaxValue, epoch, replicas)) with
        {
            Workers = [.. replicas.Select(ImportSamples.Worker)],
            AllowsExtraReplicas = replicas.Length > 3 ? true : null,
        });
        Apply(new ResumeScheduling(SchedulingKind.Repair));
    }

    public TestCluster Cluster { get; }

    public PlacementSnapshot State => Cluster.Current;

    public Shard Shard => Cluster.Shard(1);

    /// <summary>The real members. The first of them leads.</summary>
    public List<ulong> Members { get; }

    /// <summary>Whether a removed member still reports the shard as running.</summary>
    public bool RemovedMembersSeemToRun { get; init; }

    public void Apply(Command command) =>
        Cluster.Apply(command).Should().Match<CommandOutcome>(outcome => outcome.IsAccepted);

    public void AcceptLoss(int factor = 3) => Apply(
        new SetCollectionPlacement("docs", factor, CollectionPlacement.Default, Forced: true) { AcceptsLoss = true });

    /// <summary>Records a scrub in which some replicas lack a vector that all others hold.</summary>
    public void Scrub(ulong[] lackingIds, params CopyFinding[] findings)
    {
        var differences =
            from lackingId in lackingIds
            from holderId in Shard.Replicas.Except(lackingIds)
            select new CopyDifference(lackingId, holderId, "v");
        var result = new ScrubResult(State.Revision, 500, [.. findings], [.. differences]);
        Apply(new RecordScrub([new ScrubbedShard(1, Shard.Epoch, Shard.Replicas, [], result)]));
    }

    public void Run(int seconds)
    {
        for (var elapsed = 0; elapsed < seconds; elapsed += 5)
        {
            Cluster.UnixMs += 5_000;
            Array.ForEach(workerIds, SendHeartbeat);
            Members.RemoveAll(id => !Shard.Replicas.Contains(id));
            if (MovePlanner.Plan(State) is { IsEmpty: false } moves)
            {
                Apply(new StartMoves(moves));
            }
        }
    }

    private void SendHeartbeat(ulong id)
    {
        var heartbeat = TestCluster.Heartbeat(id);
        if (Members.Contains(id) || RemovedMembersSeemToRun)
        {
            heartbeat = heartbeat with { RunningShards = [1], Progress = [new(1, 500, Shard.Epoch)] };
        }

        Apply(heartbeat with
        {
            Leaders = Members.Contains(id) ? [new(1, Members[0])] : [],
            Memberships = id == Members[0] ? [new(1, 400, [.. Members])] : [],
        });
    }
}
