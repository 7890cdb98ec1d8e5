using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>A scrub that has read some of the writes that copies have lost, and is ready to be recorded.</summary>
/// <param name="Command">What the real scrub would report after its vote.</param>
/// <param name="ReadWrites">A bit for each write that it has read.</param>
internal sealed record SampledScrub(RecordScrub Command, uint ReadWrites)
{
    /// <summary>Reads a sample, and the vectors that the driver wants checked again; null if a copy fails.</summary>
    public static SampledScrub? Read(World world, uint sample)
    {
        var (state, shard, group) = (world.State, world.Shard, world.Group);
        if (group.LeaderId == 0 || !shard.Replicas.All(id => group.Members.Contains(id) && Answers(id)))
        {
            return null;
        }

        var knownIds = (shard.Scrub?.Differences ?? []).Select(difference => difference.VectorId!)
            .Concat((shard.MissingVectors ?? []).Select(vector => vector.Id));
        var readWrites = knownIds.Aggregate(sample, (bits, id) => bits | uint.Parse(id, CultureInfo.InvariantCulture));
        Replica[] copies = [.. state.GetReplicas(shard)];
        Vote[] votes = [.. group.ListLostWrites().Where(bit => (bit & readWrites) != 0).Select(HoldVote)];
        var result = new ScrubResult(
            state.Revision,
            ScrubSchedule.GetAppliedIndex(state, shard),
            [.. copies.Select(copy => CreateFinding(copy, votes)).OfType<CopyFinding>()],
            [.. votes.SelectMany(vote => vote.ListDifferences()).DistinctBy(pair => (pair.WorkerId, pair.HolderId))]);
        return new(new RecordScrub([new ScrubbedShard(shard.Id, shard.Epoch, shard.Replicas, [], result)]), readWrites);

        bool Answers(ulong id) => group.Find(id) is { IsActive: true, LogIndex: > 0 };
        Vote HoldVote(uint write) => new(group, copies, write);
    }

    public void Record(World world)
    {
        // An operator's confirmation overrules what was read before it.
        var stillValid = Command.WithoutOutdatedReadings(world.State).Shards[0];
        var seenWrites = ReferenceEquals(stillValid, Command.Shards[0]) ? ReadWrites : 0;
        world.Apply(Command);
        world.Rules.SeenWrites |= seenWrites;
        world.Rules.ForgottenWrites &= ~seenWrites;
    }

    // A marked copy is measured, but gets no second verdict. One that both lacks and is stale is called lacking.
    private static CopyFinding? CreateFinding(Replica copy, Vote[] votes)
    {
        var missing = Array.Find(votes, vote => vote.Blames(copy) && !vote.HasValue(copy));
        var stale = Array.Find(votes, vote => vote.Blames(copy) && vote.HasValue(copy));
        var onlyLacks = stale is null && !votes.Any(vote => vote.Differs(copy) && vote.HasValue(copy));
        var finding = new CopyFinding(copy.WorkerId, CopyVerdict.None, HeldPercent: 95)
            .WithRisk(onlyLacks, atRiskPerMille: 0);
        if (copy.IsMarked)
        {
            return finding;
        }

        var verdict = missing is null ? CopyVerdict.Stale : CopyVerdict.Lacking;
        return (missing ?? stale) is { } cause ? finding with { Verdict = verdict, VectorId = cause.VectorId } : null;
    }

    // The rules of ShardVote and SampleTally, for copies that have most of their vectors in common.
    private sealed class Vote(ModelGroup group, Replica[] copies, uint write)
    {
        public string VectorId => write.ToString(CultureInfo.InvariantCulture);

        private IEnumerable<Replica> Unblamed => copies.Where(copy => !Blames(copy));

        // A copy that has lost an update still has the old value.
        public bool HasValue(Replica copy) => HasWrite(copy) || (group.Updates & write) != 0;

        public bool Blames(Replica copy) => IsOutvoted(copy) && !copies.All(IsOutvoted);

        public bool Differs(Replica copy) => !Blames(copy) && Unblamed.Any(other => HasWrite(other) != HasWrite(copy));

        public IEnumerable<CopyDifference> ListDifferences() =>
            from holder in (Unblamed.Any(HasValue) ? Unblamed : copies).Where(HasValue)
            from other in copies
            where HasWrite(other) != HasWrite(holder)
            select new CopyDifference(other.WorkerId, holder.WorkerId, VectorId);

        private bool HasWrite(Replica copy) => (group.Find(copy.WorkerId)!.LostWrites & write) == 0;

        // A newcomer may only repeat the copy that has filled it.
        private bool IsOutvoted(Replica accused)
        {
            ImmutableArray<Replica> opponents =
                [.. copies.Where(other => HasWrite(other) != HasWrite(accused) && (HasValue(other) || other.IsProven))];
            var witnessCount = opponents.Count(opponent => !opponent.IsNewcomer);
            var memberCount = copies.Any(copy => copy.IsNewcomer) ? copies.Length - 1 : copies.Length;
            return witnessCount > 1 && 2 * witnessCount > memberCount;
        }
    }
}
