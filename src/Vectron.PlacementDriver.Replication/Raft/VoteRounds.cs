using DotNext.Net.Cluster;
using Grpc.Core;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Decides how long a candidate waits for pre-votes and votes. DotNext waits for every member, even one that hangs.
/// This class ends the wait once a majority has agreed, and doubles the deadlines after each round in which an answer
/// timed out. DotNext still counts the votes.
/// </summary>
internal sealed class VoteRounds(RaftTimings timings, Func<int> countMembers)
{
    // Enough to reach the longest deadline with any timings.
    private const int MaxDoublings = 16;

    private readonly Lock sync = new();
    private Round? current;
    private int doublings;

    /// <summary>Returns to the shortest deadlines, because a leader was elected.</summary>
    public void Reset() => Volatile.Write(ref doublings, 0);

    /// <summary>Asks one member and returns its answer, or null if a majority agreed before it answered.</summary>
    /// <param name="member">The member, which may be this node.</param>
    /// <param name="term">The term in the request.</param>
    /// <param name="isPreVote">Whether the request is a pre-vote.</param>
    /// <param name="ask">Makes the call with a deadline. The call keeps running after the wait has ended.</param>
    /// <param name="agrees">Whether an answer is a yes.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<T?> AskAsync<T>(
        ClusterMemberId member, long term, bool isPreVote, Func<TimeSpan, Task<T>> ask, Func<T, bool> agrees, CancellationToken cancellationToken)
        where T : class
    {
        var round = Join(member, term, isPreVote);
        var request = ask(round.Deadline);
        _ = request.ContinueWith(static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        if (await Task.WhenAny(request, round.Won.Task).WaitAsync(cancellationToken) != request)
        {
            return null;
        }

        try
        {
            var answer = await request;
            if (agrees(answer) && Interlocked.Increment(ref round.Agreed) * 2 > countMembers())
            {
                _ = round.Won.TrySetResult();
            }

            return answer;
        }
        catch (MemberUnavailableException e) when (e.InnerException is RpcException { StatusCode: StatusCode.DeadlineExceeded })
        {
            _ = Interlocked.CompareExchange(ref doublings, Math.Min(round.Doublings + 1, MaxDoublings), round.Doublings);
            throw;
        }
    }

    // DotNext does not announce a new round. It asks each member once per round, so a second request to the same member
    // marks a new round.
    private Round Join(ClusterMemberId member, long term, bool isPreVote)
    {
        lock (sync)
        {
            if (current is null || current.Question != (term, isPreVote) || !current.Asked.Add(member))
            {
                var doublingCount = Volatile.Read(ref doublings);
                var deadline = (isPreVote ? timings.PreVote : timings.Vote) * (1 << doublingCount);
                current = new Round((term, isPreVote), doublingCount, deadline < timings.Append ? deadline : timings.Append) { Asked = { member } };
            }

            return current;
        }
    }

    private sealed record Round((long Term, bool IsPreVote) Question, int Doublings, TimeSpan Deadline)
    {
        public int Agreed;

        public HashSet<ClusterMemberId> Asked { get; } = [];

        public TaskCompletionSource Won { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
