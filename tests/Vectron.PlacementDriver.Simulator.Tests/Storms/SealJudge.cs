using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Judges that no split or merge holds calls for over 10 s, or 20 s with workers that do not hurry.</summary>
internal sealed class SealJudge(StormRun storm)
{
    private readonly Dictionary<ulong, Seal> seals = [];

    public void Look()
    {
        foreach (var shard in storm.ActiveShards)
        {
            if (!shard.Sealed && !storm.Groups.IsSealed(shard.Id))
            {
                seals.Remove(shard.Id);
                continue;
            }

            var seal = seals.GetValueOrDefault(shard.Id) ?? Begin(shard);
            seals[shard.Id] = seal with
            {
                MetNewFault = seal.MetNewFault || HasNewFault(shard, seal),
                MetDamage = seal.MetDamage || IsAnyDamaged(shard),
            };
            var isPrompt = shard.Replicas.All(id => storm.FindProcess(id) is { Worker.Profile.IsPrompt: true });
            if (storm.Now - seal.Since > TimeSpan.FromSeconds(isPrompt ? 10 : 20))
            {
                Judge(shard, seals[shard.Id]);
            }
        }
    }

    private Seal Begin(Shard shard)
    {
        var outSince = shard.Replicas.Select(id => storm.Absences.OutSince.GetValueOrDefault(id, storm.Now));
        return new(storm.Now, KnewOfFault: storm.Now - outSince.Min() > StormRun.NoticeTime);
    }

    private bool HasNewFault(Shard shard, Seal seal) =>
        storm.Absences.DriverOutAt >= seal.Since
        || shard.Replicas.Any(id => storm.Absences.OutSince.TryGetValue(id, out var since)
            && seal.Since - since <= StormRun.NoticeTime);

    private bool IsAnyDamaged(Shard shard) => storm.State.Reshapes.GetValueOrDefault(shard.ReshapeId) is { } reshape
        && reshape.Origins.Concat(reshape.Successors).Any(storm.Groups.WasDamaged);

    private void Judge(Shard shard, Seal seal)
    {
        if (seal is { MetNewFault: true, KnewOfFault: false })
        {
            storm.Allow(Excuse.FaultUnderSeal);
            return;
        }

        // The driver cannot lift a seal that is older than the backup, until its freeze has ended.
        if (storm.HasRestore && seal.Since - storm.Absences.DriverOutAt <= StormRun.NoticeTime)
        {
            storm.Allow(Excuse.OutdatedBackup);
            return;
        }

        var isAnySlow = shard.Replicas.Any(id => storm.FindProcess(id) is { Worker.ApplyRate: > 0 });
        var cause = seal switch
        {
            { KnewOfFault: true } => "a seal beside a worker that is known to be out holds calls",
            { MetDamage: true } => "a seal holds calls while it waits for counts that cannot agree",
            _ when isAnySlow => "a seal beside a slow worker holds calls",
            _ => "a seal among sound workers holds calls",
        };
        storm.Fail(Promise.OneFaultStopsNothing, cause, $"shard {shard.Id} is still sealed");
    }

    private sealed record Seal(TimeSpan Since, bool KnewOfFault, bool MetNewFault = false, bool MetDamage = false);
}
