using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Repairs;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>Tries every sequence of events up to a given length, shortest first, and lets the driver react to each.</summary>
/// <remarks>
/// An event happens together with the previous one, or once the driver has come to rest. Besides, a limited number of
/// events may interrupt the driver: they happen after any of the steps that it takes before it comes to rest.
/// </remarks>
/// <param name="depth">The number of events in a sequence.</param>
/// <param name="interruptions">How many of these events may interrupt the driver.</param>
internal sealed class Explorer(int depth, int interruptions)
{
    // The driver is at rest when nothing has happened for longer than any timeout for workers and moves.
    private const long RestAfterMs = World.LongestTimeoutMs + World.HeartbeatIntervalMs;
    private const long MaxReactionMs = 600_000;

    private readonly WorldHasher hasher = new();
    private readonly HashSet<(UInt128 Hash, int Interruptions)> expanded = [];
    private readonly HashSet<(UInt128 Hash, int Interruptions)> played = [];
    private readonly Queue<Node> queue = [];

    /// <summary>Chooses the events to try. The default omits those that are about one special subject.</summary>
    public Func<WorldEvent, bool> Filter { get; init; } = next =>
        next is { IsAboutParticipation: false, IsAboutScrubs: false, IsAboutIndexes: false, IsAboutReturns: false };

    /// <summary>Whether the driver has work in the starting state, which the first event can interrupt.</summary>
    public bool PlaysStart { get; set; }

    /// <summary>The number of distinct states in which the driver's reaction was played.</summary>
    public int StateCount => played.Count;

    /// <summary>The number of those reactions in which a replica was removed.</summary>
    public int RemovalCount { get; private set; }

    /// <summary>The number of those reactions in which a former member became a replica again.</summary>
    public int ReturnCount { get; private set; }

    /// <summary>The number of those reactions in which a repair replaced a copy by an ordinary move.</summary>
    public int ReplacedCount { get; private set; }

    /// <summary>The number of those reactions in which a repair removed a copy, and the shard was filled up.</summary>
    public int RefilledCount { get; private set; }

    /// <summary>Lets time pass until the driver is at rest, or has broken a rule.</summary>
    /// <param name="world">The world to advance.</param>
    /// <param name="onStep">Called after each heartbeat interval in which something happened.</param>
    public static void RunUntilRest(World world, Action? onStep = null)
    {
        var (startUnixMs, lastStepUnixMs, progress) = (world.UnixMs, world.UnixMs, GetProgress(world));
        while (world.UnixMs - lastStepUnixMs < RestAfterMs && world.UnixMs - startUnixMs < MaxReactionMs && world.Rules.Violation is null)
        {
            world.Tick();
            if (GetProgress(world) is var current && current != progress)
            {
                (lastStepUnixMs, progress) = (world.UnixMs, current);
                onStep?.Invoke();
            }
        }
    }

    /// <summary>Explores the sequences, as far as the caller enumerates the result.</summary>
    public IEnumerable<Counterexample> FindCounterexamples(World start)
    {
        var first = new Node(start, [], 0, 0);
        if (PlaysStart && Play(first) is { } withoutEvents)
        {
            yield return withoutEvents;
        }

        Enqueue(first);
        while (queue.TryDequeue(out var node))
        {
            foreach (var next in WorldEvent.ListPossible(node.World).Where(Filter))
            {
                var world = node.World.Copy();
                next.Apply(world);
                world.Rules.CheckStops(world);
                if (Play(node with { World = world, Trace = node.Trace.Add(next.Name), Depth = node.Depth + 1 }) is { } counterexample)
                {
                    yield return counterexample;
                }
            }
        }
    }

    private static (ulong Epoch, int Phase, ulong LogIndex, int Live, int Down) GetProgress(World world)
    {
        var (liveCount, downCount) = (0, 0);
        foreach (var worker in world.State.Workers.Values)
        {
            liveCount += worker.IsServing ? 1 : 0;
            downCount += worker.IsDown ? 1 : 0;
        }

        return (world.Shard.Epoch, (int?)world.Shard.Move?.Phase ?? -1, world.Group.LastIndex, liveCount, downCount);
    }

    private static bool IsSound(World world) =>
        world.Shard is { Move: null, CopyRecords: null } shard && shard.Replicas.Length == shard.ReplicationFactor;

    private Counterexample? Play(Node node)
    {
        var key = (hasher.Hash(node.World), node.Interruptions);
        if (expanded.Contains(key) || !played.Add(key))
        {
            return null;
        }

        Enqueue(node);
        var world = node.World.Copy();
        Node Now() => node with { World = world.Copy(), Trace = node.Trace.Add($"{(world.UnixMs - node.World.UnixMs) / 1000} s pass") };
        var mayInterrupt = node.Depth < depth && node.Interruptions < interruptions;
        var removesFirst = false;
        RunUntilRest(world, () =>
        {
            removesFirst |= RepairMoves.OnlyRemoves(world.Shard.Move);
            if (mayInterrupt)
            {
                Enqueue(Now() with { Interruptions = node.Interruptions + 1 });
            }
        });
        world.Rules.CheckRest(world);
        var isRepaired = world.Shard.RepairedUnixMs != node.World.Shard.RepairedUnixMs && IsSound(world);
        if (isRepaired)
        {
            RefilledCount += removesFirst ? 1 : 0;
            ReplacedCount += removesFirst ? 0 : 1;
        }

        RemovalCount += isRepaired || node.World.Shard.Replicas.Except(world.Shard.Replicas).Any() ? 1 : 0;
        ReturnCount += world.Shard.Replicas.Any(node.World.Shard.IsRemovedMember) ? 1 : 0;
        var end = Now();
        Enqueue(end);
        return world.Rules.Violation is { } violation ? new Counterexample(violation, string.Join(", ", end.Trace)) : null;
    }

    private void Enqueue(Node node)
    {
        if (node.Depth < depth && node.World.Rules.Violation is null && expanded.Add((hasher.Hash(node.World), node.Interruptions)))
        {
            queue.Enqueue(node);
        }
    }

    /// <summary>A sequence of events after which the driver breaks a rule.</summary>
    internal sealed record Counterexample(ViolationKind Kind, string Events);

    private sealed record Node(World World, ImmutableList<string> Trace, int Depth, int Interruptions);
}
