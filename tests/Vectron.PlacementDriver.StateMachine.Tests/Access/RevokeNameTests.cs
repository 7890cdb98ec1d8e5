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

    [Fact]
    public void Revoke_WithAFullList_IsAllowedOnlyForItsNames()
    {
        var names = Enumerable.Range(1_000, 1_000).Select(number => new Revocation($"{number}", 1, 1));
        cluster.Machine.Restore(cluster.Current with { Revocations = [.. names] });

        cluster.Apply(new RevokeName("tom", 2)).Message.Should().Contain("already has 1000 revoked names");
        cluster.Apply(new RevokeName("1500", 2)).IsAccepted.Should().BeTrue();
        List(cluster).Should().HaveCount(1_000).And.Contain(("1500", 2));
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
}
