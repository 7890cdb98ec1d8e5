using System.Collections.Immutable;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Vectron.PlacementDriver.Replication.Members;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// The cluster's members as of one log entry. The entry stores them as JSON, sorted by node id. It does not store the
/// version, because that is the entry's index.
/// </summary>
internal sealed class MemberConfiguration : IClusterConfiguration<PeerIdentity>
{
    private const string Kind = "vectron-members";
    private const int FormatVersion = 1;

    private readonly ImmutableSortedDictionary<string, PeerIdentity> members;
    private readonly ImmutableArray<PeerIdentity> sorted;
    private readonly ReadOnlyMemory<byte> bytes;

    /// <summary>Creates a configuration from members in any order.</summary>
    public MemberConfiguration(IEnumerable<PeerIdentity> members, long version = MemberList.NoVersion)
    {
        Version = version;
        this.members = members.ToImmutableSortedDictionary(KeyOf, member => member, StringComparer.Ordinal);
        sorted = [.. this.members.Values];
        bytes = CheckedFile.Encode(Kind, FormatVersion, new EntryContent(sorted), StorageJson.Default.EntryContent);
    }

    /// <summary>The empty list of a node that has not been admitted yet.</summary>
    public static MemberConfiguration Empty { get; } = new([]);

    /// <summary>
    /// The index of the log entry that contains this list. It is 0 for the initial list, and
    /// <see cref="MemberList.NoVersion"/> if there is no list yet.
    /// </summary>
    public long Version { get; }

    /// <summary>The members in order of node id.</summary>
    public IEnumerable<PeerIdentity> Sorted => sorted;

    /// <summary>The configuration in the format of the log.</summary>
    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>The number of members.</summary>
    public int Count => members.Count;

    /// <inheritdoc />
    public IReadOnlySet<PeerIdentity> Members => members.Values.ToImmutableHashSet();

    bool IDataTransferObject.IsReusable => true;

    long? IDataTransferObject.Length => bytes.Length;

    /// <summary>Reads a configuration in the format of the log.</summary>
    /// <exception cref="DataDirectoryException">It is damaged or of a newer version.</exception>
    public static MemberConfiguration Decode(ReadOnlySpan<byte> bytes, string name, long version = MemberList.NoVersion) => Check(
        CheckedFile.Decode(bytes, name, Kind, FormatVersion, StorageJson.Default.EntryContent).Members, name, version);

    /// <summary>Creates a configuration from stored members.</summary>
    /// <exception cref="DataDirectoryException">A member is missing or listed twice.</exception>
    public static MemberConfiguration Check(ImmutableArray<PeerIdentity> members, string name, long version) =>
        members.IsDefault || members.Contains(null!) ? throw DataDirectoryException.Damaged($"{name} is damaged: a member is missing")
        : members.DistinctBy(KeyOf).Count() < members.Length
            ? throw DataDirectoryException.Damaged($"{name} is damaged: a member is listed twice")
        : new MemberConfiguration(members, version);

    /// <summary>The member with this node id, whatever its incarnation; null when there is none.</summary>
    public PeerIdentity? Find(ulong nodeId)
    {
        // This runs several times per client call, so it must not allocate.
        foreach (var member in sorted)
        {
            if (member.NodeId == nodeId)
            {
                return member;
            }
        }

        return null;
    }

    /// <inheritdoc />
    public IClusterConfiguration<PeerIdentity> Add(PeerIdentity address) =>
        members.ContainsKey(KeyOf(address)) ? this : new MemberConfiguration(members.Values.Append(address));

    /// <inheritdoc />
    public IClusterConfiguration<PeerIdentity> Remove(PeerIdentity address) => members.ContainsKey(KeyOf(address))
        ? new MemberConfiguration(members.Values.Where(member => KeyOf(member) != KeyOf(address)))
        : this;

    /// <inheritdoc />
    public override string ToString() => string.Join(", ", members.Values);

    bool IDataTransferObject.TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = bytes;
        return true;
    }

    ValueTask IDataTransferObject.WriteToAsync<TWriter>(TWriter writer, CancellationToken cancellationToken) =>
        writer.WriteAsync(bytes, lengthFormat: null, cancellationToken);

    private static string KeyOf(PeerIdentity member) => $"{member.NodeId:D20}/{member.Incarnation:N}";

    /// <summary>The content of a log entry.</summary>
    /// <param name="Members">In order of node id.</param>
    internal sealed record EntryContent(ImmutableArray<PeerIdentity> Members);
}
