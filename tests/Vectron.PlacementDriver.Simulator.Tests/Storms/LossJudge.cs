using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Judges <see cref="Promise.NothingIsLost"/> whenever the driver orders a replica out of its group.</summary>
internal sealed class LossJudge(StormRun storm)
{
    public void Start() => storm.Run.Applied += (before, after) =>
    {
        // A freeze only adopts what the groups have done.
        if (before.Freeze is not null || after.Freeze is not null || before.Identity != after.Identity)
        {
            return;
        }

        foreach (var (old, shard) in after.Shards.FindChangesSince(before.Shards))
        {
            if (old is not null && shard is { Retiring: false })
            {
                old.Replicas.Except(shard.Replicas).ToList().ForEach(id => JudgeRemoval(old, id, shard));
            }
        }
    };

    private void JudgeRemoval(Shard old, ulong removedId, Shard shard)
    {
        if (storm.FindProcess(removedId) is not { } process || !storm.GetMemberIds(shard.Id).Contains(removedId))
        {
            return;
        }

        ulong[] shortIds = [.. shard.Replicas.Where(id => !storm.Groups.GetCopy(shard.Id, id).IsWhole)];
        var details = $"a move of kind {shard.Move?.Kind} removes worker {removedId} from shard {shard.Id}";
        var isLastCopy = shortIds.Length == shard.Replicas.Length
            && storm.Run.GetTruth(shard.Id).FindKeysRightOnlyOn(removedId, old.Replicas).Any();
        if (isLastCopy)
        {
            var whose = Absences.IsConnected(process) ? "a running worker" : "a worker that is away";
            Judge(shard, $"the last copy of a write is erased on {whose}", details, Math.Min(2, shortIds.Length));
            return;
        }

        var isReplacedByShortCopy = old.Move is { IsRollBack: false } move
            && shortIds.Contains(move.TargetId)
            && storm.Groups.GetCopy(shard.Id, move.TargetId).HasFirstCopy;
        if (isReplacedByShortCopy && Absences.IsConnected(process) && storm.Groups.GetCopy(shard.Id, removedId).IsWhole)
        {
            Judge(shard, "a whole copy is replaced by a short one", details, minWitnessed: 1);
        }
    }

    private void Judge(Shard shard, string harm, string details, int minWitnessed)
    {
        if (FindWhatTheDriverKnew(shard, minWitnessed) is not { } knowledge)
        {
            storm.Allow(Excuse.UnseenLoss);
            return;
        }

        storm.Fail(Promise.NothingIsLost, $"{harm}, {knowledge}", details);
        storm.End();
    }

    private string? FindWhatTheDriverKnew(Shard shard, int minWitnessed)
    {
        if (storm.Groups.WereCopiesSkipped(shard.Id))
        {
            return "after a worker without splits has skipped the copied vectors";
        }

        if (!storm.Groups.WasDamaged(shard.Id))
        {
            return "after a snapshot without vectors";
        }

        // One copy that is known to be short does not show that another is the last whole one.
        var witnesses = shard.Replicas.Select(id => storm.Evidence.FindWitness(shard.Id, id)).OfType<string>().ToList();
        return witnesses.Count < minWitnessed ? null : $"after {witnesses.Min()} had shown the loss";
    }
}
