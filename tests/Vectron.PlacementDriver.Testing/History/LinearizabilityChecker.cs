using System.Collections;
using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Searches for an order of one key's calls that respects real time and explains every response. This is the Wing and
/// Gong algorithm with Lowe's memoization, as in Porcupine. Failed calls are ignored. A call with an unknown outcome
/// may take effect at any time after it starts, or never. Calls with a log position take effect in log order.
/// </summary>
/// <remarks>
/// The search builds the order by placing one call after another. Calls with an unknown outcome make it expensive, so
/// two rules restrict those calls without losing any solution. First, such a call is placed only where it changes the
/// state. Second, if several of them are identical, they are placed in the order in which they started. Neither rule
/// applies to calls with a log position, whose order is already fixed.
/// </remarks>
public sealed class LinearizabilityChecker<TState>(IHistoryModel<TState> model, int maxSteps = 20_000_000)
    where TState : IEquatable<TState>
{
    /// <summary>Checks the calls of one key.</summary>
    public LinearizabilityResult Check(IEnumerable<Operation> operations)
    {
        Operation[] calls = [.. operations.Where(operation => operation.Outcome != Outcome.Failed).OrderBy(operation => operation.StartTimestamp)];
        var head = BuildEventList(calls);
        var predecessors = FindPredecessors(calls);
        var remainingCount = calls.Count(call => call.Outcome == Outcome.Ok);
        var isPlaced = new BitArray(calls.Length);
        var visitedStates = new HashSet<SearchState>();
        var placements = new Stack<(Entry Entry, TState Before)>();
        var state = model.InitialState;
        ImmutableArray<Operation> longestOrder = [];
        Operation? violatingOperation = null;
        var entry = head.Next;
        for (var steps = 0; remainingCount > 0; steps++)
        {
            if (steps > maxSteps)
            {
                return new LinearizabilityResult(Verdict.Undecided, longestOrder, ViolatingOperation: null);
            }

            if (entry is { End: { } end, CallIndex: var callIndex }
                && (predecessors[callIndex] < 0 || isPlaced[predecessors[callIndex]])
                && TryPlace(entry.Operation!, state, isPlaced, callIndex, visitedStates) is { Found: true } placement)
            {
                remainingCount -= entry.Operation!.Outcome == Outcome.Ok ? 1 : 0;
                placements.Push((entry, state));
                state = placement.Next;
                isPlaced[callIndex] = true;
                entry.Unlink();
                end.Unlink();
                entry = head.Next;
            }
            else if (entry is { End: not null })
            {
                entry = entry.Next;
            }
            else
            {
                // This is the end event of a call that has not been placed yet. Backtrack, or report a violation if
                // there is nothing to undo.
                if (violatingOperation is null || placements.Count > longestOrder.Length)
                {
                    longestOrder = [.. placements.Reverse().Select(item => item.Entry.Operation!)];
                    violatingOperation = entry!.Operation;
                }

                if (placements.Count == 0)
                {
                    return new LinearizabilityResult(Verdict.Violated, longestOrder, violatingOperation);
                }

                (entry, state) = placements.Pop();
                remainingCount += entry.Operation!.Outcome == Outcome.Ok ? 1 : 0;
                isPlaced[entry.CallIndex] = false;
                entry.End!.Relink();
                entry.Relink();
                entry = entry.Next;
            }
        }

        return new LinearizabilityResult(Verdict.Linearizable, [.. placements.Reverse().Select(item => item.Entry.Operation!)], ViolatingOperation: null);
    }

    // Links the start and end events in time order. On a tie, starts come first, so that the calls count as concurrent.
    private static Entry BuildEventList(Operation[] calls)
    {
        var begins = calls.Select((operation, i) => new Entry(operation, i)).ToArray();
        var ends = begins.Select(begin => begin.End = new Entry(begin.Operation, begin.CallIndex));
        var head = new Entry(operation: null, callIndex: -1);
        var last = head;
        foreach (var entry in begins.Select(entry => (Time: entry.Operation!.StartTimestamp, Order: 0, Entry: entry))
            .Concat(ends.Select(entry => (Time: entry.Operation!.EndTimestamp, Order: 1, Entry: entry)).ToArray())
            .OrderBy(item => item.Time).ThenBy(item => item.Order).Select(item => item.Entry))
        {
            (last.Next, entry.Previous, last) = (entry, last, entry);
        }

        return head;
    }

    // For each call, finds the call that must be placed before it, or -1. For a call with a log position, this is the
    // previous write in the log. For a call with an unknown outcome, it is the previous identical call.
    private static int[] FindPredecessors(Operation[] calls)
    {
        var lastIndexBySignature = new Dictionary<(string, string), int>();
        var predecessors = new int[calls.Length];
        Array.Fill(predecessors, -1);
        var indexesInLogOrder = Enumerable.Range(0, calls.Length).Where(i => calls[i].LogPosition is not null).OrderBy(i => calls[i].LogPosition).ToArray();
        foreach (var (earlier, later) in indexesInLogOrder.Zip(indexesInLogOrder.Skip(1)))
        {
            predecessors[later] = earlier;
        }

        for (var i = 0; i < calls.Length; i++)
        {
            if (calls[i] is { Outcome: Outcome.Unknown, LogPosition: null })
            {
                var signature = (calls[i].Name, calls[i].Argument);
                predecessors[i] = lastIndexBySignature.GetValueOrDefault(signature, -1);
                lastIndexBySignature[signature] = i;
            }
        }

        return predecessors;
    }

    private (bool Found, TState Next) TryPlace(Operation operation, TState state, BitArray isPlaced, int callIndex, HashSet<SearchState> visitedStates)
    {
        if (!model.TryApply(state, operation, out var next)
            || (operation is { Outcome: Outcome.Unknown, LogPosition: null } && next.Equals(state)))
        {
            return (false, next);
        }

        var after = new BitArray(isPlaced) { [callIndex] = true };
        return (visitedStates.Add(new SearchState(after, next)), next);
    }

    private sealed class Entry(Operation? operation, int callIndex)
    {
        public Operation? Operation => operation;

        public int CallIndex => callIndex;

        /// <summary>For a start event, the matching end event. Null for an end event.</summary>
        public Entry? End { get; set; }

        public Entry? Next { get; set; }

        public Entry? Previous { get; set; }

        public void Unlink()
        {
            Previous!.Next = Next;
            if (Next is not null)
            {
                Next.Previous = Previous;
            }
        }

        public void Relink()
        {
            Previous!.Next = this;
            if (Next is not null)
            {
                Next.Previous = this;
            }
        }
    }

    private readonly struct SearchState(BitArray isPlaced, TState state) : IEquatable<SearchState>
    {
        private readonly int[] bits = ToInts(isPlaced);
        private readonly TState state = state;

        public bool Equals(SearchState other) => bits.AsSpan().SequenceEqual(other.bits) && state.Equals(other.state);

        public override bool Equals(object? obj) => obj is SearchState other && Equals(other);

        public override int GetHashCode()
        {
            var hash = new HashCode();
            foreach (var word in bits)
            {
                hash.Add(word);
            }

            hash.Add(state);
            return hash.ToHashCode();
        }

        private static int[] ToInts(BitArray isPlaced)
        {
            var words = new int[(isPlaced.Length + 31) / 32];
            isPlaced.CopyTo(words, 0);
            return words;
        }
    }
}
