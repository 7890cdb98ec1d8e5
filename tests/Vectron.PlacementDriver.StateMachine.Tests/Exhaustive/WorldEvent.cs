using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>Something that clients, operators or faults do to a <see cref="World"/>. It takes no time.</summary>
internal sealed record WorldEvent(string Name, Action<World> Apply)
{
    // A few writes fit into the entries that a compacted log keeps. Many writes, or the elections, compact the log.
    private const ulong FewWrites = 20;
    private const ulong ManyWrites = 120;
    private const ulong Elections = 100;

    public static WorldEvent WriteFew { get; } = new($"{FewWrites} writes", world => world.Group.Write(FewWrites));

    public static WorldEvent WriteMany { get; } = new($"{ManyWrites} writes", world => world.Group.Write(ManyWrites));

    public static WorldEvent HoldElections { get; } = new($"{Elections} elections", world => world.Group.HoldElections(Elections));

    public static WorldEvent HoldElection { get; } =
        new("an election", world => world.Group.HoldElections(1)) { IsAboutIndexes = true };

    public static WorldEvent RestartAll { get; } = new("all workers restart", RestartHosts) { IsAboutIndexes = true };

    public static WorldEvent TakeBackup { get; } = new("a backup is taken", SaveBackup) { IsAboutReturns = true };

    public static WorldEvent Cancel { get; } = new("the move is cancelled", CancelMove) { IsAboutReturns = true };

    public static WorldEvent RestoreBackup { get; } =
        new("the backup is restored", world => world.RestoreBackup()) { IsAboutReturns = true };

    /// <summary>Whether the event is tried only with workers that can return to the shard.</summary>
    public bool IsAboutReturns { get; private init; }

    /// <summary>Whether the event is tried only where it matters which index the leader reports.</summary>
    public bool IsAboutIndexes { get; private init; }

    /// <summary>Whether the event changes who takes part in the group, or seems to, in a way that a plain stop does not.</summary>
    public bool IsAboutParticipation { get; private init; }

    /// <summary>Whether the event is one of <see cref="ScrubEvents"/>.</summary>
    public bool IsAboutScrubs { get; init; }

    /// <summary>Whether the event is one of <see cref="RepairEvents"/>.</summary>
    public bool IsAboutRepairs { get; init; }

    /// <summary>Does what <c>placement set</c> does: it changes the factor, and then scrubs if it can.</summary>
    public static WorldEvent SetFactor(int factor) => new($"factor {factor}", world =>
    {
        ScrubEvents.RequestFactor(world, factor);
        if (!world.Group.HasFullSnapshots && world.Shard.Replicas.Length > factor)
        {
            ScrubEvents.Scrub(world);
        }
    });

    /// <summary>Lists the events that can happen next. Of workers in the same situation, only the first is tried.</summary>
    public static IEnumerable<WorldEvent> ListPossible(World world) =>
    [
        WriteFew, WriteMany, HoldElections, SetFactor(1), SetFactor(3), SetFactor(5), .. ScrubEvents.OfShard,
        HoldElection, RestartAll, .. ListReturnEvents(world), .. RepairEvents.ListPossible(world),
        .. world.Group.Workers.DistinctBy(worker => DescribeSituation(world, worker))
            .SelectMany(worker => ListPossible(world, worker).Concat(ListParticipationEvents(world, worker)).Concat(ScrubEvents.ListPossible(world, worker))),
    ];

    private static IEnumerable<WorldEvent> ListReturnEvents(World world)
    {
        yield return TakeBackup;
        if (world.Backup is not null)
        {
            yield return RestoreBackup;
        }

        if (world.Shard.Move is not null || RepairConsent.IsRequested(world.Shard))
        {
            yield return Cancel;
        }

        foreach (var id in world.State.Workers.Values.Where(worker => worker.IsDraining).Select(worker => worker.Id))
        {
            yield return new($"worker {id} is undrained", copy => copy.Apply(new UndrainWorker(id)))
            {
                IsAboutReturns = true,
            };
        }
    }

    private static IEnumerable<WorldEvent> ListParticipationEvents(World world, ModelWorker subject)
    {
        WorldEvent Event(string text, Action<World, ModelWorker> apply) => new($"worker {subject.Id} {text}", copy =>
        {
            apply(copy, copy.Group.Workers[subject.Number - 1]);
            copy.Group.Replicate();
        })
        { IsAboutParticipation = true };

        if (!subject.IsUp || !world.Shard.IsHost(subject.Id))
        {
            yield break;
        }

        yield return Event(subject.IsCutOff ? "reaches its group again" : "is cut off from its group", (_, worker) => worker.IsCutOff = !worker.IsCutOff);
        yield return subject.IsOpening ? Event("has opened its replica", (_, worker) => worker.IsOpening = false) : Event("restarts and opens slowly", OpenSlowly);
        yield return Event("is wrongly suspected", Suspect);
        yield return Event("crashes and is suspected", (copy, worker) =>
        {
            worker.Stop();
            Suspect(copy, worker);
        });
    }

    private static IEnumerable<WorldEvent> ListPossible(World world, ModelWorker subject)
    {
        // The event is applied to a copy of the world, so it must look up its worker again.
        WorldEvent Event(string text, Action<World, ModelWorker> apply) =>
            new($"worker {subject.Id} {text}", copy => apply(copy, copy.Group.Workers[subject.Number - 1]));

        if (!subject.IsUp)
        {
            yield return Event(subject.HasLostDisk ? "starts with a new disk" : "starts", (copy, worker) => copy.Start(worker));
        }
        else if (subject.DelayedHeartbeat is not null)
        {
            yield return Event("gets its heartbeat through", (copy, worker) => copy.Deliver(worker));
        }

        // A fault of an idle worker only takes a possible target away. Faults of the chosen target are tried.
        if (subject.HasLostDisk || !world.Shard.IsHost(subject.Id))
        {
            yield break;
        }

        yield return Event("loses its disk", LoseDisk);
        yield return Event("is drained", (copy, worker) => copy.Apply(new DrainWorker(worker.Id)));
        if (!subject.IsUp)
        {
            yield break;
        }

        yield return Event("stops", Stop);
        yield return Event("restarts", (copy, worker) => Restart(copy, worker));
        yield return Event($"restarts and misses {WriteMany.Name}", (copy, worker) => Restart(copy, worker, WriteMany));
        yield return Event($"restarts and misses {WriteFew.Name} and {HoldElections.Name}", (copy, worker) => Restart(copy, worker, WriteFew, HoldElections));
        if (subject.DelayedHeartbeat is null)
        {
            yield return Event("has its heartbeat delayed", (copy, worker) => worker.DelayedHeartbeat = copy.Group.CreateHeartbeat(worker));
        }

        // An operator confirms a copy only after a scrub has found all vectors in it.
        if (subject.IsActive && world.Group.Members.Contains(subject.Id) && world.Group.LeaderId != 0 && world.Group.IsComplete(subject.Id))
        {
            yield return Event("is confirmed", (copy, worker) =>
                worker.HasEvidence &= !copy.Apply(new ConfirmCopies(worker.Id, copy.State.Revision, [new CheckedShard(ModelGroup.ShardId, copy.Shard.Epoch)]))[0].IsAccepted);
        }
    }

    private static object DescribeSituation(World world, ModelWorker worker) => (
        worker with { Number = 0, Id = 0 },
        worker.Id == world.Group.LeaderId,
        world.Shard.IsHost(worker.Id),
        worker.Id == world.Shard.Move?.SourceId,
        worker.Id == world.Shard.Move?.TargetId,
        world.Shard.BootstrapMembers.Contains(worker.Id),
        world.State.GetReplica(world.Shard, worker.Id).Reason,
        world.State.FindWorker(worker.Id)?.IsDraining,
        world.State.FindWorker(worker.Id)?.RegisteredUnixMs);

    private static void SaveBackup(World world) =>
        (world.Backup, world.Rules.SeenAtBackup) = (world.State, world.Rules.SeenWrites & ~world.Rules.ForgottenWrites);

    private static void CancelMove(World world)
    {
        var isAboutRepair = world.Shard.Move is null || RepairMoves.IsUnderWay(world.Shard);
        if (world.Apply(new CancelMove(ModelGroup.ShardId))[0].IsAccepted && isAboutRepair)
        {
            world.Rules.NoteCancellation();
        }
    }

    private static void Stop(World world, ModelWorker worker)
    {
        worker.Stop();
        world.Group.Replicate();
    }

    public static void Restart(World world, ModelWorker worker, params WorldEvent[] missedEvents)
    {
        Stop(world, worker);
        Array.ForEach(missedEvents, missed => missed.Apply(world));
        world.Start(worker);
    }

    private static void RestartHosts(World world)
    {
        ModelWorker[] hosts = [.. world.Group.Workers.Where(worker => worker.IsUp && world.Shard.IsHost(worker.Id))];
        Array.ForEach(hosts, worker => worker.Stop());
        world.Group.Replicate();
        Array.ForEach(hosts, world.Start);
    }

    private static void OpenSlowly(World world, ModelWorker worker)
    {
        Restart(world, worker);
        worker.IsOpening = true;
    }

    private static void Suspect(World world, ModelWorker worker)
    {
        worker.NamedLeader = false;
        world.Apply(new MarkWorkersSuspect([new SilentWorker(worker.Id, world.UnixMs)]));
    }

    // A wiped worker cannot start under its old id. So until an operator declares the loss, it is a stopped worker.
    private static void LoseDisk(World world, ModelWorker worker)
    {
        worker.HasLostDisk = true;
        Stop(world, worker);
        world.Apply(new DeclareDiskLost(worker.Id).ForcedAt(world.State.FeatureLevel));
    }
}
