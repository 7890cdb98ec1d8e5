using DotNext.Net.Cluster;
using Grpc.Core;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Decides how long a candidate waits for pre-votes and votes. DotNext waits for every member, even one that hangs.
/// This class ends the wait once a majority has voted for the candidate. It also doubles the timeout after each round
/// in which a request timed out. DotNext still counts the votes.
/// </summary>
internal sealed class VoteRounds(RaftTimings timings, Func<int> getMemberCount)
{
    // After this many doublings, the timeout has reached its maximum, however the timings are configured.
    private const int MaxBackoffExponent = 16;

    private readonly Lock sync = new();
    private Round? currentRound;
    private int backoffExponent;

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
        ClusterMemberId member, long term, bool isPreVote, Func<TimeSpan, Task<T>> sendRequest, Func<T, bool> isGranted, CancellationToken cancellationToken)
        where T : class
    {
        var round = GetOrStartRound(member, term, isPreVote);
        var request = sendRequest(round.Timeout);

        // Observe the request's exception, because nothing awaits the request if a majority is reached first.
        _ = request.ContinueWith(static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        var firstFinished = await Task.WhenAny(request, round.MajorityReached.Task).WaitAsync(cancellationToken);
        if (firstFinished != request)
        {
            return null;
        }

        try
        {
            var response = await request;
            if (isGranted(response))
            {
                var grantedCount = Interlocked.Increment(ref round.GrantedCount);
                if (grantedCount * 2 > getMemberCount())
                {
                    _ = round.MajorityReached.TrySetResult();
                }
            }

            return response;
        }
        catch (MemberUnavailableException e) when (e.InnerException is RpcException { StatusCode: StatusCode.DeadlineExceeded })
        {
            // Double the next round's timeout only once, however many requests of this round time out.
            _ = Interlocked.CompareExchange(ref backoffExponent, Math.Min(round.BackoffExponent + 1, MaxBackoffExponent), round.BackoffExponent);
            throw;
        }
    }

    // DotNext does not announce a new round. It asks each member once per round, so a second request to the same member
    // marks a new round.
    private Round GetOrStartRound(ClusterMemberId member, long term, bool isPreVote)
    {
        lock (sync)
        {
            if (currentRound is null || currentRound.Key != (term, isPreVote) || !currentRound.TryAdd(member))
            {
                var exponent = Volatile.Read(ref backoffExponent);
                var timeout = (isPreVote ? timings.PreVoteTimeout : timings.VoteTimeout) * (1 << exponent);
                var cappedTimeout = timeout < timings.AppendTimeout ? timeout : timings.AppendTimeout;
                currentRound = new Round((term, isPreVote), exponent, cappedTimeout) { RequestedMembers = { member } };
            }

            return currentRound;
        }
    }

    private sealed record Round((long Term, bool IsPreVote) Key, int BackoffExponent, TimeSpan Timeout)
    {
        public int GrantedCount;

        public HashSet<ClusterMemberId> RequestedMembers { get; } = [];

        public TaskCompletionSource MajorityReached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool TryAdd(ClusterMemberId member) => RequestedMembers.Add(member);
    }
}
