using Vectron.PlacementDriver.StateMachine.Access;

namespace Vectron.PlacementDriver.StateMachine.Tests.Access;

/// <summary>Tests the list of revoked names.</summary>
public sealed class RevokeNameTests
{
    private readonly TestCluster cluster = new();

    [Fact]
    public void Revoke_Again_NeverRevokesLess()
    {
        cluster.Apply(new RevokeName("tom", 20));
        cluster.Apply(new RevokeName("eve", 20));
        cluster.Apply(new RevokeName("eve", 30));
        cluster.Apply(new RevokeName("tom", 10));

        List(cluster).Should().Equal(("eve", 30), ("tom", 20));
        cluster.Current.History.Entries.Should().HaveCount(3);
    }

    [Theory]
    [InlineData(12, 1_000)]
    [InlineData(13, 30_000)]
    public void Revoke_WithAFullList_IsAllowedOnlyForItsNames(int level, int limit)
    {
        var full = new TestCluster(featureLevel: level);
        var names = Enumerable.Range(10_000, limit).Select(number => new Revocation($"{number}", 1, 1));
        full.Machine.Restore(full.Current with { Revocations = [.. names] });

        full.Apply(new RevokeName("tom", 2)).Message.Should().Contain($"already has {limit} revoked names");
        full.Apply(new RevokeName("10500", 2)).IsAccepted.Should().BeTrue();
        List(full).Should().HaveCount(limit).And.Contain(("10500", 2));
        Find(full, "10500").IsBlocked.Should().Be(level == 13);
    }

    [Fact]
    public void Admit_LetsInLaterCredentials_AndARepetitionRefusesNoMore()
    {
        cluster.Apply(new RevokeName("tom", 20));
        cluster.Apply(new AdmitName("operator/tom", 30)).Reason.Should().Be(RejectionReason.NotFound);

        cluster.Apply(new AdmitName("tom", 30));
        cluster.Apply(new AdmitName("tom", 40));

        Find(cluster, "tom").Should().BeEquivalentTo(new { IsBlocked = false, IssuedUpToUnixMs = 30 });
        cluster.Apply(new RevokeName("tom", 25));
        Find(cluster, "tom").Should().BeEquivalentTo(new { IsBlocked = true, IssuedUpToUnixMs = 30 });
    }

    [Theory]
    [InlineData(10L, 20L, 30L, null, true)]
    [InlineData(10L, 20L, 15L, null, false)]
    [InlineData(10L, null, null, null, true)]
    [InlineData(40L, null, 10L, 30L, true)]
    public void Join_InEitherOrder_TakesTheLaterDecision(
        long? blocked, long? admitted, long? otherBlocked, long? otherAdmitted, bool isBlocked)
    {
        var one = new Revocation("tom", 5, 5) { BlockedUnixMs = blocked, AdmittedUnixMs = admitted };
        var other = new Revocation("tom", 50, 50) { BlockedUnixMs = otherBlocked, AdmittedUnixMs = otherAdmitted };

        one.Join(other).Should().Be(other.Join(one))
            .And.BeEquivalentTo(new { IsBlocked = isBlocked, IssuedUpToUnixMs = 50 });
    }

    [Fact]
    public void Adopt_ABlockFromAFastClock_CanBeAdmitted_AndIsNotAdoptedAgain()
    {
        var future = cluster.Current.ClockUnixMs + 86_400_000;
        var adoption = new AdoptRevocations("old.jsonl", [new("tom", 1, future) { BlockedUnixMs = future }]);
        cluster.Apply(adoption);
        Find(cluster, "tom").Should().BeEquivalentTo(new { IsBlocked = true, BackupFile = "old.jsonl" });

        cluster.Apply(new AdmitName("tom", 2));
        cluster.Apply(adoption);

        Find(cluster, "tom").IsBlocked.Should().BeFalse();
        cluster.Current.History.Entries.Should().HaveCount(2);
    }

    [Fact]
    public void Revoke_BelowItsLevel_IsRefused() =>
        new RevokeName("tom", 1).CheckFeatureLevel(new TestCluster(featureLevel: 11).Current)!
            .Reason.Should().Be(RejectionReason.FailedPrecondition);

    [Fact]
    public void Restore_KeepsTheRevocationsOfTheBackupAndOfTheNewCluster()
    {
        var target = RestoreSteps.CreateCluster();
        cluster.Apply(new RevokeName("eve", 10));
        cluster.Apply(new RevokeName("tom", 10));
        target.Apply(new RevokeName("tom", 20));
        target.Apply(new RevokeName("ann", 20));

        var outcome = target.Restore(cluster.Current with { Identity = new ClusterIdentity(7, new string('7', 32)) });

        outcome.IsAccepted.Should().BeTrue();
        target.Apply(new RevokeName("zoe", 30)).IsAccepted.Should().BeTrue("a frozen cluster must still revoke");
        List(target).Should().Equal(("ann", 20), ("eve", 10), ("tom", 20), ("zoe", 30));
    }

    private static IEnumerable<(string Name, long UnixMs)> List(TestCluster cluster) =>
        cluster.Current.Revocations!.Value.Select(entry => (entry.Name, entry.IssuedUpToUnixMs));

    private static Revocation Find(TestCluster cluster, string name) =>
        RevocationList.Find(cluster.Current.Revocations, name)!;
}
