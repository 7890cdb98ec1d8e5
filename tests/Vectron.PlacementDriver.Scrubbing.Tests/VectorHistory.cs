using static Vectron.PlacementDriver.Scrubbing.Tests.CopyKind;
using static Vectron.PlacementDriver.Scrubbing.Tests.VoteView;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>The truth about one vector, and what each copy holds of it after some writes, faults and moves.</summary>
/// <remarks>
/// Only a newcomer can get another copy's value. The driver cannot recognize other clones, such as a refilled copy or
/// a newcomer that has since been proven, so the model leaves them out.
/// </remarks>
/// <param name="Copies">What a scrub would see.</param>
/// <param name="Truth">The last write, named as by <see cref="VoteView.NameAnswer"/>.</param>
internal sealed record VectorHistory(VoteView Copies, string Truth)
{
    private const char NewValue = '9';

    private string Kinds => Copies.Kinds;

    private string Values => Copies.Answers;

    // If no copy holds the last write any more, its value is one that none has.
    private char TrueValue => $"{Absent}{Values}{NewValue}".First(value => Copies.NameAnswer(value) == Truth);

    /// <summary>Every state that any number of inserts, updates, deletes, faults and moves can reach.</summary>
    /// <param name="replicas">The replication factor.</param>
    /// <param name="maxMembers">The most members. With more than the factor, moves add before they remove.</param>
    /// <param name="reasons">The kinds that a proven copy can turn into.</param>
    public static HashSet<VectorHistory> Explore(int replicas, int maxMembers, string reasons)
    {
        var unwritten = Create(new VoteView(new string(Proven, replicas), new string(Absent, replicas)), Absent);
        var beforeScrub = Reach([unwritten], history => history.Write().Concat(
            history.WithCopies(history.Move(replicas, maxMembers).Concat(history.ChangeOneCopy(reasons)))));
        return Reach(beforeScrub, history => history.WithCopies(history.HideOneCopy(replicas)));
    }

    private static HashSet<VectorHistory> Reach(
        HashSet<VectorHistory> seen, Func<VectorHistory, IEnumerable<VectorHistory>> getSuccessors)
    {
        for (var queue = new Queue<VectorHistory>(seen); queue.TryDequeue(out var history);)
        {
            foreach (var next in getSuccessors(history).Where(seen.Add))
            {
                queue.Enqueue(next);
            }
        }

        return seen;
    }

    private static VectorHistory Create(VoteView copies, char truth) =>
        new(copies.Normalize(), copies.NameAnswer(truth));

    // The argument "copies" has a bit for each character to set.
    private static string Set(string text, int copies, char value) =>
        string.Concat(text.Select((old, copy) => (copies & (1 << copy)) != 0 ? value : old));

    private IEnumerable<VectorHistory> WithCopies(IEnumerable<VoteView> alternatives)
    {
        var truth = TrueValue;
        return alternatives.Distinct().Select(copies => Create(copies, truth));
    }

    // A write commits if only a minority misses it. Those who miss it never get it, and the driver need not notice.
    private IEnumerable<VectorHistory> Write() =>
        from receivers in Enumerable.Range(1, (1 << Values.Length) - 1)
        where 2 * int.PopCount(receivers) > Values.Length
        from value in $"{NewValue}{Absent}"
        select Create(Copies with { Answers = Set(Values, receivers, value) }, value);

    // A move adds an empty target. It then removes its source, or the target if it is rolled back.
    private IEnumerable<VoteView> Move(int replicas, int maxMembers)
    {
        if (Kinds.Length < maxMembers)
        {
            yield return new(Kinds + Newcomer, Values + Absent);
        }

        for (var copy = 0; Kinds.Length > replicas && copy < Kinds.Length; copy++)
        {
            yield return new(Kinds.Remove(copy, 1), Values.Remove(copy, 1));
        }
    }

    private IEnumerable<VoteView> ChangeOneCopy(string reasons) =>
        from copy in Enumerable.Range(0, Kinds.Length)
        from changed in ChangeCopy(Kinds[copy], Values[copy], reasons)
        select new VoteView(Set(Kinds, 1 << copy, changed.Kind), Set(Values, 1 << copy, changed.Value));

    private IEnumerable<(char Kind, char Value)> ChangeCopy(char kind, char value, string reasons)
    {
        // Its worker gets full snapshots.
        yield return (char.ToUpperInvariant(kind), value);

        // A newcomer replaces it. With full snapshots, the leaving copy may have filled that newcomer.
        yield return (Newcomer, Absent);
        if (HasFullSnapshots(kind))
        {
            yield return (char.ToUpperInvariant(Newcomer), value);
        }

        // The driver finds a reason against it, which need not concern this vector.
        foreach (var reason in Is(kind, Proven) ? reasons : "")
        {
            yield return (HasFullSnapshots(kind) ? char.ToUpperInvariant(reason) : reason, value);
        }

        // A copy with evidence may have joined late, or may repeat another's absence after a refill.
        if (!IsCredible(kind))
        {
            yield return (kind, Absent);
        }

        // A newcomer with full snapshots repeats its sender, which has them too and may have missed writes.
        if (Is(kind, Newcomer) && HasFullSnapshots(kind))
        {
            foreach (var sent in Values.Where((_, sender) => HasFullSnapshots(Kinds[sender])))
            {
                yield return (kind, sent);
            }
        }
    }

    // At the time of the scrub, any copy may have lost its store, and up to half of them may be silent.
    private IEnumerable<VoteView> HideOneCopy(int replicas)
    {
        var mayFallSilent = 2 * (Copies.AnsweringCopies.Count() - 1) >= Kinds.Length;
        var mayHaveDeadSource = Kinds.Length > replicas && !Values.Contains(DeadSource, StringComparison.Ordinal);
        foreach (var copy in Copies.AnsweringCopies)
        {
            yield return Copies with { Answers = Set(Values, 1 << copy, Empty) };
            if (mayFallSilent)
            {
                yield return Copies with { Answers = Set(Values, 1 << copy, Silent) };
            }

            var isAnotherCopyTheTarget = Kinds.Remove(copy, 1).Any(kind => Is(kind, Newcomer));
            if (mayFallSilent && mayHaveDeadSource && isAnotherCopyTheTarget)
            {
                yield return Copies with { Answers = Set(Values, 1 << copy, DeadSource) };
            }
        }
    }
}
