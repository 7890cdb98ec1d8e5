using System.Collections.Immutable;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Vectron.PlacementDriver.Replication.Members;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// The cluster's member list as of one log entry. The entry stores the members as JSON, sorted by node id. The list's
/// version is not stored, because it equals the entry's index.
/// </summary>
internal sealed class MemberConfiguration : IClusterConfiguration<PeerIdentity>
{
    private const string FormatName = "vectron-members";
    private const int FormatVersion = 1;

    // A key consists of the node id and the incarnation, so two incarnations of a node are different members.
    private readonly ImmutableSortedDictionary<string, PeerIdentity> membersByKey;

    // The same members as an array, for Find: it runs several times per client call, so it must not allocate.
    private readonly ImmutableArray<PeerIdentity> sortedMembers;
    private readonly ReadOnlyMemory<byte> bytes;

    /// <summary>Creates a configuration from members in any order.</summary>
    public MemberConfiguration(IEnumerable<PeerIdentity> members, long version = MemberListStore.NoVersion)
    {
        Version = version;
        membersByKey = members.ToImmutableSortedDictionary(GetKey, member => member, StringComparer.Ordinal);
        sortedMembers = [.. membersByKey.Values];
        bytes = ChecksummedFile.Encode(FormatName, FormatVersion, new EntryContent(sortedMembers), StorageJson.Default.EntryContent);
    }

    /// <summary>The empty member list, which a node uses until it is admitted.</summary>
    public static MemberConfiguration Empty { get; } = new([]);

    /// <summary>
    /// The index of the log entry that contains this list. It is 0 for the initial list, and
    /// <see cref="MemberListStore.NoVersion"/> if no index is known, as for the empty list or a proposed list.
    /// </summary>
    public long Version { get; }

    /// <summary>The members, sorted by node id.</summary>
    public IEnumerable<PeerIdentity> SortedMembers => sortedMembers;

    /// <summary>The configuration, encoded as the payload of a log entry.</summary>
    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>The number of members.</summary>
    public int Count => membersByKey.Count;

    /// <summary>The members as a set, as DotNext requires. Each call builds a new set.</summary>
    public IReadOnlySet<PeerIdentity> Members => sortedMembers.ToImmutableHashSet();

    bool IDataTransferObject.IsReusable => true;

    long? IDataTransferObject.Length => bytes.Length;

    /// <summary>Decodes a configuration from the payload of a log entry.</summary>
    /// <exception cref="DataDirectoryException">The payload is damaged or has a newer format.</exception>
    public static MemberConfiguration Decode(
        ReadOnlySpan<byte> bytes, string sourceName, long version = MemberListStore.NoVersion)
    {
        var content = ChecksummedFile.Decode(
            bytes, sourceName, FormatName, FormatVersion, StorageJson.Default.EntryContent);
        return FromStoredMembers(content.Members, sourceName, version);
    }

    /// <summary>Creates a configuration from stored members.</summary>
    /// <exception cref="DataDirectoryException">A member is missing or listed twice.</exception>
    public static MemberConfiguration FromStoredMembers(
        ImmutableArray<PeerIdentity> members, string sourceName, long version)
    {
        if (members.IsDefault || members.Contains(null!))
        {
            throw DataDirectoryException.CreateForDamage($"{sourceName} is damaged: a member is missing");
        }

        if (members.DistinctBy(GetKey).Count() < members.Length)
        {
            throw DataDirectoryException.CreateForDamage($"{sourceName} is damaged: a member is listed twice");
        }

        return new MemberConfiguration(members, version);
    }

    /// <summary>The member with this node id, whatever its incarnation; null when there is none.</summary>
    public PeerIdentity? Find(ulong nodeId)
    {
        foreach (var member in sortedMembers)
        {
            if (member.NodeId == nodeId)
            {
                return member;
            }
        }

        return null;
    }

    /// <summary>Returns the list with a member added. DotNext calls a member's identity its address.</summary>
    public IClusterConfiguration<PeerIdentity> Add(PeerIdentity address)
    {
        if (membersByKey.ContainsKey(GetKey(address)))
        {
            return this;
        }

        return new MemberConfiguration(membersByKey.Values.Append(address));
    }

    /// <inheritdoc />
    public IClusterConfiguration<PeerIdentity> Remove(PeerIdentity address)
    {
        var key = GetKey(address);
        if (!membersByKey.ContainsKey(key))
        {
            return this;
        }

        var remaining = membersByKey.Remove(key);
        return new MemberConfiguration(remaining.Values);
    }

    /// <inheritdoc />
    public override string ToString() => string.Join(", ", sortedMembers);

    bool IDataTransferObject.TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = bytes;
        return true;
    }

    ValueTask IDataTransferObject.WriteToAsync<TWriter>(TWriter writer, CancellationToken cancellationToken) =>
        writer.WriteAsync(bytes, lengthFormat: null, cancellationToken);

    // The node id is padded with zeros, so that the keys sort by node id.
    private static string GetKey(PeerIdentity member) => $"{member.NodeId:D20}/{member.Incarnation:N}";

    /// <summary>The content of a log entry.</summary>
    /// <param name="Members">The members, sorted by node id.</param>
    internal sealed record EntryContent(ImmutableArray<PeerIdentity> Members);
}
