using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;

namespace Vectron.PlacementDriver.StateMachine.Tests.Restoring;

/// <summary>Tests what a restore keeps of the freeze and the scrub records in its backup.</summary>
public sealed class BackupCarryOverTests
{
    private readonly TestCluster source = TestCluster.WithOneShard();
    private readonly TestCluster target = RestoreSteps.CreateCluster();

    private PlacementSnapshot Backup => source.Current with { Identity = new ClusterIdentity(7, new string('7', 32)) };

    [Fact]
    public void Restore_ScrubbedShard_ForgetsTheComparisonButNotTheVisit()
    {
        var scrub = new ScrubRecord { ComparedIds = [1, 2, 3], ComparedRevision = 5, VisitRevision = 6 };
        source.SetShard(source.Shard(1) with { Scrub = scrub });

        target.Restore(Backup).IsAccepted.Should().BeTrue();

        target.Shard(1).Scrub.Should().BeEquivalentTo(new { ComparedRevision = 0L, VisitRevision = 6L });
    }

    [Fact]
    public void Restore_FrozenBackupIntoUnfrozenCluster_KeepsWhatTheBackupHasSeen()
    {
        var freeze = new ClusterFreeze
        {
            SinceUnixMs = target.UnixMs,
            Reason = CodedMessage.Empty,
            SeenWorkerId = 10,
            SeenShardId = 20,
            SeenShardEpoch = 30,
            EpochsRaisedBy = EpochBump.Increment,
        };
        var parts = RestoreSteps.SplitIntoParts(Backup with { Freeze = freeze });
        var restoreId = target.SendBackupParts(parts);
        target.Machine.Restore(target.Current with { Freeze = null });

        target.Apply(new FinishRestore(restoreId, parts.Length, RestoreSteps.ComputeSha256(parts)));

        var restored = target.Current.Freeze!;
        restored.Should().Be(freeze with { Reason = restored.Reason, EpochsRaisedBy = 2 * EpochBump.Increment });
    }
}
