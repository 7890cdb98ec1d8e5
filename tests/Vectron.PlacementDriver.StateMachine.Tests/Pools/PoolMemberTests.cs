using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Pools;

/// <summary>Seven workers are in the zones a, b, c, a, b, c and a.</summary>
public sealed class PoolMemberTests
{
    private readonly TestCluster cluster = new();

    public PoolMemberTests()
    {
        for (var number = 1; number <= 7; number++)
        {
            Start(number);
        }
    }

    [Fact]
    public void Address_JoinsBeforeItsFirstStart_InAnyLetterCase_AndTwice()
    {
        Add("large", GetAddress(8).ToUpperInvariant()).Message.Should().BeEmpty();
        var revision = cluster.Current.Revision;

        Add("large", GetAddress(8)).IsAccepted.Should().BeTrue();

        cluster.Current.Revision.Should().Be(revision);
        cluster.Worker(Start(8)).Pool.Should().Be("large");
    }

    [Fact]
    public void Membership_OutlastsALostDisk_ButNotADecommission_AndThePoolEndsWithIt()
    {
        Add("large", "7");

        cluster.Apply(new DeclareDiskLost(7) { Force = true }).IsAccepted.Should().BeTrue();
        Add("other", "7").Message.ToString().Should().Contain("retired");
        var successor = Start(7);
        cluster.Worker(successor).Pool.Should().Be("large");
        cluster.Apply(new DecommissionWorkers([successor]));
        cluster.Apply(new RetireDrainedWorkers());

        cluster.Worker(Start(7)).Pool.Should().BeNull();
        Create("docs", "large", isForced: true).Message.Code.Should().Be(MessageCode.UnknownPool);
    }

    [Fact]
    public void Decommission_AfterALostDisk_EndsTheMembership_UnlessASuccessorHasTheAddress()
    {
        Add("large", "6", "7");
        cluster.Apply(new DeclareDiskLost(6) { Force = true });
        cluster.Apply(new DeclareDiskLost(7) { Force = true });
        Start(7);

        cluster.Apply(new DecommissionWorkers([6, 7]));

        cluster.Current.PoolMembers.Keys.Should().Equal(GetAddress(7));
    }

    [Fact]
    public void RemovedWorker_ReturnsToThePoolThatItGotMeanwhile()
    {
        cluster.Apply(new RemoveWorker(7));

        Add("large", "7").Message.Should().BeEmpty();

        cluster.Current.AbsentWorkers[7].Worker.Pool.Should().Be("large");
        cluster.Worker(Start(7)).Pool.Should().Be("large");
    }

    [Fact]
    public void NewCollections_GetOnlyWorkersOfTheirPool()
    {
        Add("large", "4", "5", "6").Message.Should().BeEmpty();

        cluster.CreateCollection("docs");
        Create("own", "large").Message.Should().BeEmpty();
        Create("plain", PoolName.Default).Message.Should().BeEmpty();

        GetHolders("own").Should().Equal(4, 5, 6);
        GetHolders("docs").Concat(GetHolders("plain")).Should().BeSubsetOf([1UL, 2, 3, 7]);
    }

    [Theory]
    [InlineData("1 2 3 4 5", "a new collection needs 3 replicas of each shard, but would have only 2 workers")]
    [InlineData("3 6", "a new collection would have 2 replicas of a shard in one zone of pool 'default', instead of 1")]
    [InlineData("4 99", "'99' not found")]
    [InlineData("4 host", "must be an id, or a raft address")]
    public void Refusal_NamesTheCause_AndChangesNothing(string workers, string cause)
    {
        var before = cluster.Current;

        Add("large", workers.Split(' ')).Message.ToString().Should().Contain(cause);

        cluster.Current.Revision.Should().Be(before.Revision);
        cluster.Current.PoolMembers.Should().BeEmpty();
    }

    [Fact]
    public void Collection_NeedsEnoughStayingWorkersInEnoughZones_UnlessForced()
    {
        cluster.CreateCollection("docs");
        Add("large", "4", "5", GetAddress(9));
        Move("large").Message.ToString().Should().Contain("would have only 2 workers in pool 'large'");
        Add("large", "7");
        Move("large").Message.Code.Should().Be(MessageCode.PoolSpreadsWorse);
        Add("large", "6");
        cluster.Apply(new DrainWorker(6));
        Move("large").Message.Code.Should().Be(MessageCode.PoolSpreadsWorse);

        Move("large", isForced: true).Message.Should().BeEmpty();

        Add(PoolName.Default, "7").Message.ToString().Should().StartWith("collection 'docs' needs 3 replicas");
        cluster.Apply(new SetWorkerPool(PoolName.Default, ["4", "5", "6", "7", GetAddress(9)], Forced: true));
        cluster.Current.PoolMembers.Should().BeEmpty();
        Create("more", "large", isForced: true).Message.Code.Should().Be(MessageCode.TooFewWorkersForCollection);
    }

    [Fact]
    public void RulesThatNameNoPool_KeepIt()
    {
        Add("large", "4", "5", "6");
        Create("docs", "large");

        cluster.Apply(new SetCollectionPlacement("docs", 3, new([], [], ["z"]), Forced: false));
        cluster.Current.Collections["docs"].Placement.Should().Be(new CollectionPlacement([], [], ["z"])
        {
            Pool = "large",
        });

        Move(PoolName.Default);
        cluster.Current.Collections["docs"].Placement.Should().Be(CollectionPlacement.Default);
    }

    [Fact]
    public void SearchOnlyWorker_AndAGrpcAddress_AreRefused()
    {
        Add("large", GetAddress(8));
        cluster.Register(8, "a", WorkerCapability.SearchOnly);

        cluster.Worker(8).Pool.Should().BeNull();
        Add("other", "8").Message.Code.Should().Be(MessageCode.SearchOnlyWorkerInNoPool);
        Add("large", cluster.Worker(4).GrpcAddress).Message.Code.Should().Be(MessageCode.MemberNamedByGrpcAddress);
        Add(PoolName.Default, "8").IsAccepted.Should().BeTrue();
        cluster.Current.PoolMembers.Should().BeEmpty();
    }

    [Theory]
    [InlineData("")]
    [InlineData("Large")]
    [InlineData("-x")]
    [InlineData("4")]
    [InlineData("a b")]
    [InlineData("a123456789b123456789c123456789d123456789e123456789f123456789g123")]
    public void BadName_IsRefused(string name) => Add(name, "7").Reason.Should().Be(RejectionReason.InvalidArgument);

    [Fact]
    public void Members_HaveALimit()
    {
        foreach (var ports in Enumerable.Range(1, 10_000).Chunk(1_000))
        {
            Add("large", [.. ports.Select(port => $"host:{port}")]).IsAccepted.Should().BeTrue();
        }

        Add("large", "7").Message.Code.Should().Be(MessageCode.TooManyPoolMembers);
    }

    private static string GetAddress(int number) => TestCluster.Registration(number).RaftAddress;

    private ulong Start(int number)
    {
        var id = cluster.Register(number, $"{"abc"[(number - 1) % 3]}").Id;
        cluster.SendHeartbeat(id);
        return id;
    }

    private CommandOutcome Add(string pool, params string[] workers) =>
        cluster.Apply(new SetWorkerPool(pool, [.. workers], Forced: false));

    private CommandOutcome Create(string name, string pool, bool isForced = false) =>
        cluster.Apply(new CreateCollection(name, 4, Distance.Cosine)
        {
            Options = new(4, 3, CollectionPlacement.Default with { Pool = pool }, DeleteProtected: false, isForced),
        });

    private CommandOutcome Move(string pool, bool isForced = false) => cluster.Apply(
        new SetCollectionPlacement("docs", 3, CollectionPlacement.Default with { Pool = pool }, Forced: false)
        {
            ForcesPool = isForced ? true : null,
        });

    private IEnumerable<ulong> GetHolders(string name) =>
        cluster.Current.Collections[name].Routes.ShardIds
            .SelectMany(id => cluster.Shard(id).Replicas).Distinct().Order();
}
