using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>An open log with its data directory and state machine.</summary>
internal sealed class LogFixture : IAsyncDisposable
{
    private readonly TestFolder? ownedFolder;
    private readonly DataDirectory directory;
    private readonly MemberListStore members;

    private LogFixture(string? path, Func<CancellationToken, Task>? beforeFlush, ulong nodeId)
    {
        ownedFolder = path is null ? new TestFolder() : null;
        directory = DataDirectory.Open(path ?? ownedFolder!.Path, 7, nodeId);
        members = new MemberListStore(directory, NullLogger.Instance);
        State = new KeyValueState();
        StateMachine = new ReplicatedStateMachine(
            State, new SnapshotStore(directory.SnapshotPath, NullLogger.Instance), members, 100, TimeProvider.System, NullLogger.Instance);
        var options = new ReplicationOptions
        {
            NodeId = nodeId,
            ClusterNumber = 7,
            InitialMembers = [],
            DataDirectory = directory.Path,
        };
        try
        {
            Log = NodeLogFactory.Open(directory, StateMachine, options, NullLogger.Instance, beforeFlush);
            directory.UpdateMarker(hasMembers: false);
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    public INodeLog Log { get; }

    public KeyValueState State { get; }

    public ReplicatedStateMachine StateMachine { get; }

    /// <summary>Opens the log.</summary>
    /// <param name="path">The folder to use; null for a temporary one that is deleted on disposal.</param>
    /// <param name="beforeFlush">Awaited before each flush.</param>
    /// <param name="nodeId">The node whose log it is.</param>
    public static async Task<LogFixture> OpenAsync(
        string? path = null, Func<CancellationToken, Task>? beforeFlush = null, ulong nodeId = 1)
    {
        var opened = new LogFixture(path, beforeFlush, nodeId);
        await opened.Log.InitializeAsync(CancellationToken.None);
        return opened;
    }

    /// <summary>The terms of all entries.</summary>
    public async Task<List<long>> ReadTermsAsync()
    {
        var terms = new List<long>();
        for (var index = 1L; index <= Log.LastEntryIndex; index++)
        {
            terms.Add(await Log.ReadAsync(LastTermReader.Instance, index, index));
        }

        return terms;
    }

    public async ValueTask DisposeAsync()
    {
        await Log.DisposeAsync();
        await StateMachine.DisposeAsync();
        members.Dispose();
        directory.Dispose();
        ownedFolder?.Dispose();
    }
}
