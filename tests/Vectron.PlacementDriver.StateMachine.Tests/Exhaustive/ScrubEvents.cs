using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>Scrubs, and the faults that heartbeats miss or only seem to show.</summary>
internal static class ScrubEvents
{
    public static ImmutableArray<WorldEvent> OfShard { get; } =
    [
        Event("a scrub", world => Scrub(world)),
        Event("a scrub that finds nothing new", world => Scrub(world, findsLosses: false)),
        Event("a scrub that marks nothing", world => Scrub(world, marks: false)),
        Event("a scrub by an old command line", world => world.Apply(new RecordScrub([new(ModelGroup.ShardId, world.Shard.Epoch, world.Shard.Replicas, [])]))),
        Event("factor 1 during a scrub", world => Scrub(world, meanwhile: () => RequestFactor(world, 1))),
    ];

    public static IEnumerable<WorldEvent> ListPossible(World world, ModelWorker subject)
    {
        WorldEvent OfWorker(string text, Action<World, ModelWorker> apply) => Event($"worker {subject.Id} {text}", copy => apply(copy, copy.Group.Workers[subject.Number - 1]));

        return subject.IsActive && world.Shard.Replicas.Contains(subject.Id)
            ?
            [
                OfWorker("misses 120 writes in a blip", Blip),
                OfWorker("repeats an old report", RepeatOldReport),
                OfWorker("restarts during a scrub", (copy, worker) => Scrub(copy, meanwhile: () => WorldEvent.Restart(copy, worker, WorldEvent.WriteFew, WorldEvent.HoldElections))),
            ]
            : [];
    }

    public static void RequestFactor(World world, int factor)
    {
        world.Rules.HasFreshScrub &= world.Shard.ReplicationFactor == factor;
        world.Apply(
            new SetCollectionPlacement(World.CollectionName, factor, CollectionPlacement.Default, Forced: true));
    }

    /// <summary>Compares the copies, if all of them answer. Like the real scrub, it reads known differences again.</summary>
    /// <param name="world">The world.</param>
    /// <param name="findsLosses">Whether the sample has a vector of each loss.</param>
    /// <param name="marks">Whether it blames the copies that lack vectors, or only reports the differences.</param>
    /// <param name="meanwhile">What happens after the copies were read, and before the result is recorded.</param>
    public static void Scrub(World world, bool findsLosses = true, bool marks = true, Action? meanwhile = null)
    {
        var (state, shard, rules) = (world.State, world.Shard, world.Rules);
        ModelWorker[] copies = [.. shard.Replicas.Select(world.Group.Find).OfType<ModelWorker>()];
        if (state.FeatureLevel < Level4.ScrubRecords || world.Group.LeaderId == 0 || !copies.All(copy => copy.IsActive && world.Group.Members.Contains(copy.Id)))
        {
            meanwhile?.Invoke();
            return;
        }

        CopyDifference[] losses = [.. from copy in copies from holder in copies where (copy.SkippedBatches & ~holder.SkippedBatches) != 0 select new CopyDifference(copy.Id, holder.Id)];
        ImmutableArray<CopyDifference> found = [.. losses.Where(loss => findsLosses || rules.Findings.Contains(loss))];
        ImmutableArray<ulong> lackingIds = [.. found.Where(loss => marks && WorkerCopies.IsCredibleIgnoringTrustSetting(state, shard, state.Workers[loss.HolderId])).Select(loss => loss.WorkerId).Distinct()];
        (rules.Findings, rules.HasFreshScrub, rules.HasUnseenLoss) = (found, true, found.Length < losses.Length);
        meanwhile?.Invoke();
        foreach (var id in lackingIds)
        {
            world.Group.Find(id)!.HasEvidence = true;
            world.Apply(new MarkCopies(id, [shard.Id]));
        }

        var result = state.FeatureLevel < Level5.ContinuousScrubs ? null : new ScrubResult(state.Revision, ScrubSchedule.GetAppliedIndex(state, shard), [], found);
        world.Apply(new RecordScrub([new ScrubbedShard(shard.Id, shard.Epoch, [.. copies.Select(copy => copy.Id)], [], result)]));
    }

    private static WorldEvent Event(string name, Action<World> apply) => new(name, apply) { IsAboutScrubs = true };

    // The member is back before its next heartbeat, and then reports the same index as the others. It also wins an
    // election, because a lower factor prefers to keep the leader.
    private static void Blip(World world, ModelWorker worker)
    {
        worker.IsCutOff = true;
        world.Group.Replicate();
        WorldEvent.WriteMany.Apply(world);
        worker.IsCutOff = false;
        world.Group.Replicate();
        world.Rules.HasUnseenLoss = true;
        var electionCount = 0;
        while (world.Group.LeaderId != 0 && world.Group.LeaderId != worker.Id && world.Group.Members.Contains(worker.Id))
        {
            electionCount.Should().BeLessThan(100, "the members should lead in turn");
            electionCount++;
            world.Group.HoldElections(1);
        }
    }

    // The worker's driver node hangs until the worker counts as silent. The worker misses nothing, and sends its heartbeat to another node.
    private static void RepeatOldReport(World world, ModelWorker worker)
    {
        worker.DelayedHeartbeat = world.Group.CreateHeartbeat(worker);
        WorldEvent.WriteMany.Apply(world);
        for (var tick = 0; tick < 3; tick++)
        {
            world.Tick();
        }

        world.Deliver(worker);
    }
}
