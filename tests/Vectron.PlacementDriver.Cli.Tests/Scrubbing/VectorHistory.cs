namespace Vectron.PlacementDriver.Cli.Tests.Scrubbing;

/// <summary>The truth about one vector, and what each replica holds of it after some writes and faults.</summary>
/// <param name="Truth">The last value that was written, as a digit; '-' after a delete.</param>
/// <param name="Values">What each replica holds, in the same form.</param>
/// <param name="Newcomers">A bit for each replica that has replaced another one.</param>
internal sealed record VectorHistory(char Truth, string Values, int Newcomers)
{
    /// <summary>Every state that any number of inserts, updates, deletes, faults and replacements can reach.</summary>
    /// <param name="replicas">The number of replicas.</param>
    /// <param name="fillsNewcomers">Whether a newcomer can get any replica's store. Otherwise it starts empty.</param>
    public static HashSet<VectorHistory> Explore(int replicas, bool fillsNewcomers)
    {
        HashSet<VectorHistory> seen = [new('-', new string('-', replicas), 0)];
        for (var queue = new Queue<VectorHistory>(seen); queue.TryDequeue(out var state);)
        {
            foreach (var next in state.Continue(fillsNewcomers).Select(next => next.Renumber()).Where(seen.Add))
            {
                queue.Enqueue(next);
            }
        }

        return seen;
    }

    public bool IsNewcomer(int replica) => (Newcomers & (1 << replica)) != 0;

    // A write commits if only a minority misses it. Those who miss it never get it.
    private IEnumerable<VectorHistory> Continue(bool fillsNewcomers)
    {
        for (var receivers = 1; receivers < 1 << Values.Length; receivers++)
        {
            if (2 * int.PopCount(receivers) > Values.Length)
            {
                yield return new('9', Set(receivers, '9'), Newcomers);
                yield return new('-', Set(receivers, '-'), Newcomers);
            }
        }

        for (var i = 0; i < Values.Length; i++)
        {
            // The sender of a snapshot may have missed writes, and may be the replica that leaves.
            foreach (var value in fillsNewcomers ? $"-{Values}" : "-")
            {
                yield return new(Truth, Set(1 << i, value), Newcomers | (1 << i));
            }
        }
    }

    private string Set(int replicas, char value) =>
        string.Concat(Values.Select((old, i) => (replicas & (1 << i)) != 0 ? value : old));

    // A scrub sees only which values are equal, not which is newer.
    private VectorHistory Renumber()
    {
        char Number(char value) => value == '-' ? value : (char)('1' + Values.IndexOf(value, StringComparison.Ordinal));
        return new(Number(Truth), string.Concat(Values.Select(Number)), Newcomers);
    }
}
