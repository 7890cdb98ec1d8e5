using DotNext.Net.Cluster;
using Grpc.Core;
using Vectron.PlacementDriver.Platform.Processes;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Decides how long a candidate waits for pre-votes and votes. DotNext waits for every member, even one that hangs.
/// This class ends the wait once a majority has voted for the candidate. It also doubles the timeout after each round
/// in which a request timed out. DotNext still counts the votes.
/// </summary>
internal sealed class VoteRounds(RaftTimings timings, Func<int> getMemberCount)
{
    private readonly Lock sync = new();

    // JoinOrStartRound reads and replaces the round under the lock.
    private Round? currentRound;

    // The number of doublings of the next round's timeout. IncreaseBackoff and ResetBackoff change it without the lock.
    private int backoffExponent;

    // Votes have the same limit as appends: the longest election timeout.
    private TimeSpan MaxTimeout => timings.AppendTimeout;

    /// <summary>Resets the timeouts to their initial values. Called when a leader is elected.</summary>
    public void ResetBackoff() => Volatile.Write(ref backoffExponent, 0);

    /// <summary>Requests one member's vote. Returns its response, or null if a majority was reached first.</summary>
    /// <param name="member">The member, which may be this node.</param>
    /// <param name="term">The term in the request.</param>
    /// <param name="isPreVote">Whether the request is a pre-vote.</param>
    /// <param name="sendRequest">Makes the call with the given timeout. The call keeps running after the wait has ended.</param>
    /// <param name="isGranted">Returns whether a response grants the vote.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<T?> RequestVoteAsync<T>(
        ClusterMemberId member, long term, bool isPreVote, Func<TimeSpan, Task<T>> sendRequest,
        Func<T, bool> isGranted, CancellationToken cancellationToken)
        where T : class
    {
        var round = JoinOrStartRound(member, term, isPreVote);
        var request = sendRequest(round.Timeout);

        // Nothing awaits the request if a majority is reached first.
        ObserveException(request);
        var firstFinished = await Task.WhenAny(request, round.MajorityReached.Task).WaitAsync(cancellationToken);

        // The wait ignores the token if the request had already ended.
        cancellationToken.ThrowIfCancellationRequested();
        if (firstFinished != request)
        {
            return null;
        }

        try
        {
            var response = await request;
            if (isGranted(response))
            {
                CountGrantedVote(round);
            }

            return response;
        }
        catch (MemberUnavailableException e) when (IsTimeout(e))
        {
            IncreaseBackoff(round);
            throw;
        }
    }

    // DotNext does not announce a new round. It asks each member once per round, so a second request to the same
    // member belongs to a new round.
    private Round JoinOrStartRound(ClusterMemberId member, long term, bool isPreVote)
    {
        lock (sync)
        {
            if (currentRound is null || !currentRound.CanInclude(member, term, isPreVote))
            {
                currentRound = CreateRound(term, isPreVote);
            }

            _ = currentRound.RequestedMembers.Add(member);
            return currentRound;
        }
    }

    private Round CreateRound(long term, bool isPreVote)
    {
        var exponent = Volatile.Read(ref backoffExponent);
        var initialTimeout = isPreVote ? timings.PreVoteTimeout : timings.VoteTimeout;
        return new Round(term, isPreVote, exponent, Backoff.GetDelay(initialTimeout, exponent, MaxTimeout));
    }

    private static void ObserveException(Task task) => _ = task.ContinueWith(
        static failed => failed.Exception,
        CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);

    private void CountGrantedVote(Round round)
    {
        var grantedCount = Interlocked.Increment(ref round.GrantedCount);
        if (grantedCount * 2 > getMemberCount())
        {
            _ = round.MajorityReached.TrySetResult();
        }
    }

    private static bool IsTimeout(MemberUnavailableException failure) =>
        failure.InnerException is RpcException { StatusCode: StatusCode.DeadlineExceeded };

    // Doubles the next round's timeout only once, however many requests of this round time out.
    private void IncreaseBackoff(Round round) =>
        Interlocked.CompareExchange(ref backoffExponent, round.BackoffExponent + 1, comparand: round.BackoffExponent);

    private sealed record Round(long Term, bool IsPreVote, int BackoffExponent, TimeSpan Timeout)
    {
        public int GrantedCount;

        public HashSet<ClusterMemberId> RequestedMembers { get; } = [];

        public TaskCompletionSource MajorityReached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool CanInclude(ClusterMemberId member, long term, bool isPreVote)
        {
            var isSameBallot = term == Term && isPreVote == IsPreVote;
            return isSameBallot && !RequestedMembers.Contains(member);
        }
    }
}
