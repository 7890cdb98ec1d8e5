using System.Runtime.CompilerServices;
using DotNext.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Lets this node start an election early, or keeps it out of elections. DotNext starts an election only when its timer
/// expires and has no API to shorten the timer, so this class briefly changes the private timeout field. It also resets
/// the time of the last leader contact. It touches no other DotNext internals, and DotNext's version is pinned.
/// </summary>
internal sealed class ElectionControl(RaftEngine cluster) : IDisposable
{
    private const int ImmediateTimeoutMs = 1;
    private const int NoWaitMs = 0;
    private const int MaxTries = 10;

    private readonly SemaphoreSlim stateLock = new(1);
    private bool isExcluded;

    /// <summary>
    /// Starts an election now instead of waiting for the election timeout. To win, the node still needs a majority of
    /// votes and an up-to-date log.
    /// </summary>
    /// <param name="term">
    /// The term of the leader that is transferring leadership. In any other term, the call does nothing.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>False if this node is the leader, is excluded from elections, or is in another term.</returns>
    public async Task<bool> StartElectionAsync(long term, CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            if (!cluster.LeadershipToken.IsCancellationRequested || cluster.AuditTrail.Term != term)
            {
                return false;
            }

            cluster.RecordTimeoutNow(term);

            // Leaving standby starts a timer with the field's current value. The field is then restored, so that the
            // election gets the full timeout.
            using (ShortenTimeout(ImmediateTimeoutMs))
            {
                return await cluster.EnableStandbyModeAsync(cancellationToken)
                    && await cluster.RevertToNormalModeAsync(cluster.Lifetime);
            }
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>Keeps this node out of elections until <see cref="ResumeElectionsAsync"/>. It still follows and votes.</summary>
    public async Task SuspendElectionsAsync(CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            await EnterStandbyAsync(cancellationToken);
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>Lets this node start elections again, unless it was excluded permanently.</summary>
    public async Task ResumeElectionsAsync(CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            if (!isExcluded)
            {
                _ = await cluster.RevertToNormalModeAsync(cancellationToken);
            }
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>Gives up leadership and never leads again in this process.</summary>
    public async Task StepDownPermanentlyAsync(CancellationToken cancellationToken)
    {
        await stateLock.WaitAsync(cancellationToken);
        try
        {
            isExcluded = true;
            _ = await cluster.GiveUpLeadershipAsync(cancellationToken);
            await EnterStandbyAsync(cancellationToken);
        }
        finally
        {
            _ = stateLock.Release();
        }
    }

    /// <summary>
    /// Makes this node vote for any up-to-date candidate, even if it recently heard from a leader, until the result is
    /// disposed. A leader uses this after resigning. Call this method only while the node is excluded from elections.
    /// </summary>
    public IDisposable VoteImmediately() => ShortenTimeout(NoWaitMs);

    /// <summary>
    /// Resets the time of the last leader contact if the leader itself asked for this election, so that this node can
    /// vote at once. With five nodes, the old leader and the candidate alone are not a majority.
    /// </summary>
    public void Admit(VoteRequest request)
    {
        if (request.AskedToStand && request.Term >= cluster.AuditTrail.Term)
        {
            Timestamp.VolatileWrite(ref Timer<PeerMember>.LastLeaderContactOf(cluster), default);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => stateLock.Dispose();

    // DotNext ignores the call if the node's role changes while the call waits for the lock, for example at the end of
    // an election. So retry.
    private async Task EnterStandbyAsync(CancellationToken cancellationToken)
    {
        for (var tries = 0; tries < MaxTries && !await cluster.EnableStandbyModeAsync(cancellationToken) && !cluster.Standby; tries++)
        {
            _ = await cluster.GiveUpLeadershipAsync(cancellationToken);
        }
    }

    private ShortenedTimeout ShortenTimeout(int milliseconds) => new(cluster, milliseconds);

    private sealed class ShortenedTimeout : IDisposable
    {
        private readonly RaftEngine cluster;
        private readonly int previousTimeout;

        public ShortenedTimeout(RaftEngine cluster, int milliseconds)
        {
            this.cluster = cluster;
            previousTimeout = Interlocked.Exchange(ref Timer<PeerMember>.ElectionTimeoutOf(cluster), milliseconds);
        }

        // Two scopes may overlap and end in any order, so restore only DotNext's original timeout.
        public void Dispose()
        {
            if (previousTimeout > ImmediateTimeoutMs)
            {
                _ = Interlocked.Exchange(ref Timer<PeerMember>.ElectionTimeoutOf(cluster), previousTimeout);
            }
        }
    }

    private static class Timer<TMember>
        where TMember : class, IRaftClusterMember, IDisposable
    {
        /// <summary>How long a follower waits for a heartbeat, and how long it refuses to vote after one, in ms.</summary>
        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "electionTimeout")]
        public static extern ref int ElectionTimeoutOf(RaftCluster<TMember> cluster);

        /// <summary>When a leader was last heard from.</summary>
        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "lastUpdated")]
        public static extern ref Timestamp LastLeaderContactOf(RaftCluster<TMember> cluster);
    }
}
