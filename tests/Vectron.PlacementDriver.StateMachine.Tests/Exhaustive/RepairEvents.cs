using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>What scrubs and operators do to a shard whose copies have lost writes.</summary>
internal static class RepairEvents
{
    private const long MaintenanceMs = 3_600_000;

    public static WorldEvent ScrubAll { get; } = Scrub("a scrub of all writes", uint.MaxValue);

    public static WorldEvent ScrubFirst { get; } = Scrub("a scrub of the first write", sample: 1);

    public static WorldEvent Trust { get; } = Event(
        "replicas are trusted", world => world.Apply(new UpdateSettings([new SettingValue("trust_replicas", 1)])));

    public static IEnumerable<WorldEvent> ListPossible(World world)
    {
        if (!world.Rules.ChecksRepairs)
        {
            yield break;
        }

        yield return ScrubAll;
        yield return ScrubFirst;
        yield return Trust;
        if (world.SlowScrub is not null)
        {
            yield return Event("the slow scrub ends", EndSlowScrub);
        }

        foreach (var id in world.State.GetReplicas(world.Shard).Where(CopyDamage.IsDamaged).Select(GetId))
        {
            yield return Request(id, acceptsLoss: false);
            yield return Request(id, acceptsLoss: true);
            yield return Event($"worker {id} stops for maintenance", copy => StopForMaintenance(copy, id));
        }

        static ulong GetId(Replica replica) => replica.WorkerId;
    }

    public static WorldEvent Request(ulong workerId, bool acceptsLoss) =>
        Event($"a repair of worker {workerId} is requested{(acceptsLoss ? " with loss" : "")}", world =>
        {
            var copy = new CopyToRepair(ModelGroup.ShardId, workerId, world.Shard.Epoch, acceptsLoss);
            if (world.Apply(new RequestRepairs([copy]))[0].IsAccepted)
            {
                world.Rules.NoteRequest(copy);
            }
        });

    private static WorldEvent Scrub(string name, uint sample) =>
        Event(name, world => SampledScrub.Read(world, sample)?.Record(world));

    private static WorldEvent Event(string name, Action<World> apply) => new(name, apply) { IsAboutRepairs = true };

    private static void EndSlowScrub(World world)
    {
        world.SlowScrub!.Record(world);
        world.SlowScrub = null;
    }

    private static void StopForMaintenance(World world, ulong workerId)
    {
        world.Apply(new SetWorkerMaintenance(workerId, world.UnixMs + MaintenanceMs));
        world.Group.Find(workerId)?.Stop();
        world.Group.Replicate();
    }
}
