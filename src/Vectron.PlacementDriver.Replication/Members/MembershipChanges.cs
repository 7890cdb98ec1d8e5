using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Changes the member list through the log, one change at a time. Each change waits until the previous change has
/// taken effect. A change that was interrupted by a crash is safe to retry, because two incarnations of a node are
/// never members at the same time.
/// </summary>
internal sealed class MembershipChanges(
    RaftEngine engine, LocalPeer local, MemberListStore members, PeerHelloClient hello, ILogger logger) : IDisposable
{
    /// <summary>The maximum number of members: five, plus one while a node is being replaced.</summary>
    public const int MaxClusterSize = 6;

    // The maximum number of replication rounds for bringing a new member up to date. A snapshot transfer needs many
    // rounds, because each round waits only briefly. For an unreachable member, the rounds fail fast.
    private const int MaxCatchUpRounds = 1000;

    // The version of the list that a node builds at its first start. No log entry contains that list.
    private const long InitialListVersion = 0;

    private readonly SemaphoreSlim changeLock = new(1);

    /// <summary>
    /// Whether <see cref="PublishListAsync"/> has anything to write: the list is still the initial list, or a member
    /// runs at an address that differs from its listed address.
    /// </summary>
    public bool NeedsPublishing =>
        members.Current.Version == InitialListVersion || members.Current.SortedMembers.Any(HasMoved);

    /// <summary>
    /// Writes the member list to the log if it <see cref="NeedsPublishing"/>. That way, every member gets the initial
    /// list and learns of changed addresses.
    /// </summary>
    public async Task PublishListAsync(CancellationToken cancellationToken)
    {
        try
        {
            var leadershipToken = await engine.WaitForLeadershipAsync(cancellationToken);
            using var linkedCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, leadershipToken);
            await changeLock.WaitAsync(linkedCancellation.Token);
            try
            {
                await PublishUnderLockAsync(linkedCancellation.Token);
            }
            finally
            {
                _ = changeLock.Release();
            }
        }
        catch (Exception e) when (IsLossOfLeadership(e))
        {
            ConsensusLog.MembersNotPublished(logger, e.Message);
        }
    }

    /// <summary>Adds a member, after bringing it up to date.</summary>
    public Task<MemberChangeOutcome> AddAsync(PeerIdentity member, CancellationToken cancellationToken) =>
        ChangeAsync(() => AddCoreAsync(member, cancellationToken), cancellationToken);

    /// <summary>Removes a node from the member list.</summary>
    public Task<MemberChangeOutcome> RemoveAsync(ulong nodeId, CancellationToken cancellationToken) =>
        ChangeAsync(() => RemoveCoreAsync(nodeId, cancellationToken), cancellationToken);

    /// <summary>
    /// Readmits a node that lost its data directory: removes the old incarnation, then adds the new one. In a cluster
    /// of three, the removal is committed only when both remaining members have stored it. So both have every committed
    /// entry before the new incarnation is added.
    /// </summary>
    public Task<MemberChangeOutcome> ReadmitAsync(PeerIdentity member, CancellationToken cancellationToken) =>
        ChangeAsync(() => ReadmitCoreAsync(member, cancellationToken), cancellationToken);

    /// <inheritdoc />
    public void Dispose() => changeLock.Dispose();

    private static bool IsLossOfLeadership(Exception e) =>
        e is NotLeaderException or OperationCanceledException or StaleTermException or ObjectDisposedException
            or QuorumUnreachableException;

    private bool HasMoved(PeerIdentity listedMember) => WithCurrentAddress(listedMember) != listedMember;

    private PeerIdentity WithCurrentAddress(PeerIdentity listedMember) => local.WithCurrentAddress(listedMember);

    private async Task PublishUnderLockAsync(CancellationToken cancellationToken)
    {
        // Commit an empty entry, so that any list from an earlier leader is applied first.
        await CommitEmptyEntryAsync(cancellationToken);
        if (!NeedsPublishing)
        {
            return;
        }

        // If this node's configured address is not its listed address, it has moved or its configuration is wrong.
        if (local.FormerAddress is { } listedAddress && await IsThisNodeAtAsync(listedAddress, cancellationToken))
        {
            // The node has not moved. The wrong address must not be sent to the other nodes.
            ConsensusLog.NotMoved(logger, local.Identity.NodeId, listedAddress, local.Identity.Address);
            return;
        }

        var membersAtCurrentAddresses = members.Current.SortedMembers.Select(WithCurrentAddress);
        var list = new MemberConfiguration(membersAtCurrentAddresses);
        await engine.ReplicateAsync(new MembersEntry(list, engine.LeadershipTerm), cancellationToken);
    }

    // Calls the address, and returns whether the answer has this node's identity.
    private async Task<bool> IsThisNodeAtAsync(PeerAddress address, CancellationToken cancellationToken) =>
        await hello.FindMemberAsync(local.Identity, address, cancellationToken) is not null;

    private async Task<MemberChangeOutcome> ChangeAsync(Func<Task<MemberChangeOutcome>> change, CancellationToken cancellationToken)
    {
        await changeLock.WaitAsync(cancellationToken);
        try
        {
            // Commit an empty entry, so that any list from an earlier leader or an interrupted change is applied first.
            // A single-node cluster also needs this entry after a restart, because a new member cannot catch up until
            // the leader has written an entry in its current term.
            await CommitEmptyEntryAsync(cancellationToken);

            // Make Raft use the newest saved list.
            await engine.SyncMembersAsync();
            return await change();
        }
        catch (Exception e) when (IsLossOfLeadership(e))
        {
            cancellationToken.ThrowIfCancellationRequested();
            return MemberChangeOutcome.NotLeader;
        }
        finally
        {
            _ = changeLock.Release();
        }
    }

    private Task CommitEmptyEntryAsync(CancellationToken cancellationToken)
    {
        var emptyEntry = new BinaryLogEntry { Content = default, Term = engine.LeadershipTerm };
        return engine.ReplicateAsync(emptyEntry, cancellationToken).AsTask();
    }

    private async Task<MemberChangeOutcome> AddCoreAsync(PeerIdentity member, CancellationToken cancellationToken)
    {
        var current = members.Current;
        if (current.Find(member.NodeId) is { } existing)
        {
            // The same incarnation is already added. Another incarnation needs ReadmitAsync to remove the old one.
            return existing.Incarnation == member.Incarnation ? MemberChangeOutcome.Done : MemberChangeOutcome.Refused;
        }

        if (current.Count >= MaxClusterSize)
        {
            return MemberChangeOutcome.Refused;
        }

        using var joining = engine.CreateMember(member);
        var wasAdded = await engine.AddAsync(joining, MaxCatchUpRounds, cancellationToken);
        if (!wasAdded)
        {
            return MemberChangeOutcome.Unreachable;
        }

        await engine.SyncMembersAsync();
        ConsensusLog.MemberAdded(logger, member);
        return MemberChangeOutcome.Done;
    }

    private async Task<MemberChangeOutcome> RemoveCoreAsync(ulong nodeId, CancellationToken cancellationToken)
    {
        var current = members.Current;
        if (current.Find(nodeId) is not { } member)
        {
            return MemberChangeOutcome.UnknownNode;
        }

        if (current.Count == 1)
        {
            return MemberChangeOutcome.Refused;
        }

        var wasRemoved = await engine.RemoveAsync(member, cancellationToken);
        if (!wasRemoved)
        {
            return MemberChangeOutcome.NotLeader;
        }

        await engine.SyncMembersAsync();
        ConsensusLog.MemberRemoved(logger, member);
        return MemberChangeOutcome.Done;
    }

    private async Task<MemberChangeOutcome> ReadmitCoreAsync(PeerIdentity member, CancellationToken cancellationToken)
    {
        var listed = members.Current.Find(member.NodeId);
        var isOldIncarnationListed = listed is not null && listed.Incarnation != member.Incarnation;
        if (isOldIncarnationListed)
        {
            var removalOutcome = await RemoveCoreAsync(member.NodeId, cancellationToken);
            if (removalOutcome is not MemberChangeOutcome.Done)
            {
                return removalOutcome;
            }
        }

        return await AddCoreAsync(member, cancellationToken);
    }
}
