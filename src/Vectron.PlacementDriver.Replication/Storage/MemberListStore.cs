using System.Collections.Immutable;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Members;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Keeps the cluster's member list in memory and in a file. A list's version is the index of its log entry. Only a
/// newer list replaces the current list, so replaying the log is harmless. We do not use DotNext's file store, because
/// it hides write errors and does not store the members' incarnations.
/// </summary>
/// <remarks>The constructor reads the list from its file. If the file does not exist, the list is empty.</remarks>
/// <exception cref="DataDirectoryException">The file is damaged.</exception>
internal sealed class MemberListStore(DataDirectory directory, ILogger logger)
    : IClusterConfigurationStorage<PeerIdentity>
{
    /// <summary>The version used while this node has no list yet.</summary>
    public const long NoVersion = -1;

    private const string FormatName = "vectron-member-list";
    private const int FileVersion = 1;

    // Held while the file is written and the current list is replaced. Readers of the list need no lock.
    private readonly SemaphoreSlim saveLock = new(1);
    private volatile MemberConfiguration current = Read(directory.MembersPath);

    /// <inheritdoc />
    public event Func<IClusterConfiguration<PeerIdentity>, CancellationToken, ValueTask>? ConfigurationChanged;

    /// <summary>The latest member list that this node has saved.</summary>
    public MemberConfiguration Current => current;

    /// <summary>Saves the initial list, unless this node has already received a list from the leader.</summary>
    public ValueTask<bool> SaveInitialAsync(MemberConfiguration members, CancellationToken cancellationToken) =>
        SaveIfNewerAsync(new MemberConfiguration(members.SortedMembers, version: 0), cancellationToken);

    /// <inheritdoc />
    public async ValueTask<bool> SaveConfigurationAsync<TConfiguration>(
        TConfiguration configuration, long configurationVersion, CancellationToken cancellationToken)
        where TConfiguration : IDataTransferObject
    {
        var bytes = await configuration.ToByteArrayAsync(null, cancellationToken);
        var name = $"member list of log index {configurationVersion}";
        var members = MemberConfiguration.Decode(bytes, name, configurationVersion);
        return await SaveIfNewerAsync(members, cancellationToken);
    }

    /// <inheritdoc />
    public ValueTask<IClusterConfiguration<PeerIdentity>> LoadConfigurationAsync(CancellationToken cancellationToken) =>
        new(current);

    ValueTask<(IDataTransferObject Configuration, long Version)> IClusterConfigurationStorage.LoadConfigurationAsync(
        CancellationToken cancellationToken)
    {
        var members = current;
        var version = Math.Max(members.Version, 0); // DotNext gets version 0 in place of NoVersion.
        return new((members, version));
    }

    /// <summary>Returns the path of the list's file if it was deleted or emptied; otherwise null.</summary>
    public string? FindLostFile()
    {
        var hasSavedList = current.Version != NoVersion;
        if (hasSavedList && DataDirectory.IsLost(directory.MembersPath))
        {
            return directory.MembersPath;
        }

        return null;
    }

    /// <summary>Writes the list's file again if it is lost.</summary>
    public async Task RestoreLostFileAsync()
    {
        await saveLock.WaitAsync();
        try
        {
            if (FindLostFile() is not null)
            {
                Write(current);
            }
        }
        finally
        {
            _ = saveLock.Release();
        }
    }

    /// <inheritdoc />
    public void Dispose() => saveLock.Dispose();

    private async ValueTask<bool> SaveIfNewerAsync(MemberConfiguration members, CancellationToken cancellationToken)
    {
        await saveLock.WaitAsync(cancellationToken);
        try
        {
            if (members.Version <= current.Version)
            {
                return false;
            }

            Write(members);
            directory.UpdateMarker(hasMembers: true);
            current = members;
            StorageLog.MembersChanged(logger, members.Version, members.ToString());
        }
        finally
        {
            _ = saveLock.Release();
        }

        if (ConfigurationChanged is { } handler)
        {
            await handler(members, cancellationToken);
        }

        return true;
    }

    private void Write(MemberConfiguration members)
    {
        var content = new FileContent(members.Version, [.. members.SortedMembers]);
        ChecksummedFile.Write(directory.MembersPath, FormatName, FileVersion, content, StorageJson.Default.FileContent);
    }

    private static MemberConfiguration Read(string path)
    {
        if (!File.Exists(path))
        {
            return MemberConfiguration.Empty;
        }

        var content = ChecksummedFile.Read(path, FormatName, FileVersion, StorageJson.Default.FileContent);
        return MemberConfiguration.FromStoredMembers(content.Members, path, content.Version);
    }

    /// <summary>The content of the file.</summary>
    /// <param name="Version">See <see cref="MemberConfiguration.Version"/>.</param>
    /// <param name="Members">The members, sorted by node id.</param>
    internal sealed record FileContent(long Version, ImmutableArray<PeerIdentity> Members);
}
