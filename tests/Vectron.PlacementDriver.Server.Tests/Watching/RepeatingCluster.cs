using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>A cluster in which <see cref="RepeatedCommands"/> plays its rounds.</summary>
internal sealed class RepeatingCluster
{
    /// <summary>Enough for the feed to defer a step that changes all routes of a worker.</summary>
    public const int ShardCount = 88;

    public const int WorkerCount = 4;

    private readonly Dictionary<Type, int> effectiveCountsByCommand = [];

    public RepeatingCluster()
    {
        Host = new InMemoryReplicationHost(Time);
        Apply(new InitializeCluster(new ClusterIdentity(1, new string('a', 32)), ClusterSettings.Default with
        {
            HistoryKept = 20,
            MaxMoves = 100,
            MaxMovesPerWorker = 100,
            MaxMovesPerLeader = 16,
            MaxMovesPerZone = 100,
            TrustReplicas = 1,
            ShardsPerCollection = ShardCount,
            ForgottenAfterMs = ClusterSettings.Default.DownAfterMs,
        })).IsAccepted.Should().BeTrue(LastRejection);
    }

    public FakeTimeProvider Time { get; } = new();

    public InMemoryReplicationHost Host { get; }

    public PlacementSnapshot State => Host.Current;

    /// <summary>The number of the round, starting at 1.</summary>
    public int Round { get; set; }

    /// <summary>A shard that no earlier round has used.</summary>
    public Shard Shard => State.Shards[State.FirstShardId!.Value + (ulong)Round - 1];

    /// <summary>The worker that has no replica of <see cref="Shard"/>.</summary>
    public ulong SpareId => State.Workers.Keys.Except(Shard.Replicas).First();

    /// <summary>The last rejection, which explains a round without effect.</summary>
    public string LastRejection { get; private set; } = "";

    /// <summary>How many commands of a type have changed the state.</summary>
    public int CountEffective(Type command) => effectiveCountsByCommand.GetValueOrDefault(command);

    /// <summary>A text of nearly the greatest length, which differs in each round.</summary>
    public string Text(int number = 0) => $"{Round}-{number}".PadLeft(240, 'x');

    /// <summary>Adds the workers and a collection whose shards have leaders.</summary>
    public void Populate()
    {
        for (var number = 1; number <= WorkerCount; number++)
        {
            Beat(Apply(CreateRegistration($"worker-{number}")).Id);
        }

        Apply(new CreateCollection("docs", 4, Distance.Cosine));
        BeatAll();
        BeatAll();
    }

    public CommandOutcome Apply(Command command)
    {
        var before = State;
        var outcome = Host.Apply(command);
        if (!outcome.IsAccepted)
        {
            LastRejection = outcome.Message;
        }
        else if (State.Revision != before.Revision || !ReferenceEquals(State.Workers, before.Workers))
        {
            effectiveCountsByCommand[command.GetType()] = CountEffective(command.GetType()) + 1;
        }

        return outcome;
    }

    public static RegisterWorker CreateRegistration(string host) => new(
        $"{host}:1",
        $"{host}:2",
        [WorkerCapability.FullSnapshots, WorkerCapability.Split, WorkerCapability.LeaderTransfer],
        new WorkerResources(0, 0, 0),
        new WorkerLocation("", "", ""),
        "");

    /// <summary>Registers a new worker with a long address, and returns its id.</summary>
    public ulong AddWorker(int number = 0) => Apply(CreateRegistration(Text(number))).Id;

    /// <summary>Creates the heartbeat of a worker that runs its shards, except for those of a split.</summary>
    public RecordHeartbeat CreateHeartbeat(ulong workerId) =>
        BusyFleet.CreateHeartbeat(State, workerId, appliedIndex: 10 + (ulong)Round) with
        {
            ShardLoads = [.. State.Workers[workerId].Shards.Select(id => new ShardLoad(id, 1_000 + Round, 0))],
        };

    public void Beat(ulong workerId) => Apply(CreateHeartbeat(workerId));

    public void BeatAll()
    {
        for (var id = 1UL; id <= WorkerCount; id++)
        {
            Beat(id);
        }
    }

    /// <summary>Lets so much time pass that a worker can be declared down or forgotten.</summary>
    public SilentWorker Silence(ulong workerId)
    {
        Time.Advance(TimeSpan.FromDays(1));
        return new SilentWorker(workerId, State.Workers[workerId].LastHeartbeatUnixMs);
    }
}
