using System.Globalization;
using System.Text.Json;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Offline;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Offline;

/// <summary>
/// Subcommands that read the data directory of a stopped node, or a backup: <c>inspect</c>, <c>dump</c>, <c>diff</c>
/// and <c>salvage</c>. These commands never modify their input.
/// </summary>
internal static class OfflineCommands
{
    private const string InspectCommand = "inspect";
    private const string DumpCommand = "dump";
    private const string DiffCommand = "diff";
    private const string SalvageCommand = "salvage";
    private const string AcceptLossFlag = "--accept-loss";

    /// <summary>The usage of these subcommands, for the help text.</summary>
    public const string Usage =
        $"""
          vectron-placementdriver {InspectCommand} PATH [INDEX]
              summarizes a backup or a stopped node's data directory. With INDEX, uses the state at that log index,
              which must still be in the log
          vectron-placementdriver {DumpCommand} PATH [INDEX]
              prints the whole state as JSON lines, in the backup format
          vectron-placementdriver {DiffCommand} PATH FROM [TO]
              prints the objects that differ between two log indexes or two backups (- marks old values, + new ones)
          vectron-placementdriver {SalvageCommand} PATH FILE [{AcceptLossFlag}]
              for use after a majority of the nodes is lost. Reads a surviving node's data directory and reports what
              may be missing. With {AcceptLossFlag}, also writes a backup that you can restore into a new cluster
        """;

    /// <summary>Whether an argument is one of these subcommands.</summary>
    public static bool IsOfflineCommand(string name) => name is InspectCommand or DumpCommand or DiffCommand or SalvageCommand;

    /// <summary>Runs a subcommand.</summary>
    public static async Task<ServerExitCode> RunAsync(string[] args, Stream output, TextWriter error, CancellationToken cancellationToken)
    {
        var position = Array.IndexOf(args, "");
        if (position > 0)
        {
            await error.WriteLineAsync($"{args[0]}: argument {position} is empty, so a path or an index is missing");
            return ServerExitCode.WrongSettings;
        }

        try
        {
            switch (args)
            {
                case [InspectCommand, var path]:
                    await InspectAsync(path, index: null, output, cancellationToken);
                    return ServerExitCode.Ok;
                case [InspectCommand, var path, var index]:
                    await InspectAsync(path, ParseIndex(index), output, cancellationToken);
                    return ServerExitCode.Ok;
                case [DumpCommand, var path]:
                    SnapshotCodec.Write((await ReadStateAsync(path, index: null, cancellationToken)).State, output);
                    return ServerExitCode.Ok;
                case [DumpCommand, var path, var index]:
                    SnapshotCodec.Write((await ReadStateAsync(path, ParseIndex(index), cancellationToken)).State, output);
                    return ServerExitCode.Ok;
                case [DiffCommand, var path, var from]:
                    await CompareAsync(path, from, toIndex: null, output, cancellationToken);
                    return ServerExitCode.Ok;
                case [DiffCommand, var path, var from, var to]:
                    await CompareAsync(path, from, to, output, cancellationToken);
                    return ServerExitCode.Ok;
                case [SalvageCommand, var path, var file]:
                    return await SalvageAsync(path, file, isLossAccepted: false, error, cancellationToken);
                case [SalvageCommand, var path, var file, AcceptLossFlag]:
                    return await SalvageAsync(path, file, isLossAccepted: true, error, cancellationToken);
                default:
                    await error.WriteLineAsync($"{args[0]}: usage:\n{Usage}");
                    return ServerExitCode.WrongSettings;
            }
        }
        catch (Exception e) when (e is FormatException)
        {
            await error.WriteLineAsync($"{args[0]}: {e.Message}");
            return ServerExitCode.WrongSettings;
        }
        catch (Exception e) when (e is DataDirectoryException or UnreadableStateException or IOException or UnauthorizedAccessException)
        {
            await error.WriteLineAsync($"{args[0]}: {e.Message}");
            return ServerExitCode.DataDirectoryRefused;
        }
    }

    private static async Task InspectAsync(string path, long? index, Stream output, CancellationToken cancellationToken)
    {
        var loaded = await ReadStateAsync(path, index, cancellationToken);
        var state = loaded.State;
        var description = new OfflineDescription(
            loaded.NodeId == 0 ? "backup" : "directory",
            loaded.NodeId,
            loaded.OldestIndex,
            loaded.CommitIndex,
            loaded.LastIndex,
            state.AppliedIndex,
            state.Revision,
            state.ClockUnixMs,
            state.Identity?.Number ?? loaded.ClusterNumber,
            state.Identity?.Uid ?? loaded.ClusterUid,
            state.AssignmentsEpoch,
            state.Workers.Count,
            state.Collections.Count,
            state.Shards.Count,
            StateHash.Of(state).Hash);
        await JsonSerializer.SerializeAsync(output, description, OfflineJson.Default.OfflineDescription, cancellationToken);
        output.WriteByte((byte)'\n');
    }

    private static async Task CompareAsync(
        string path, string fromIndexOrSecondFile, string? toIndex, Stream output, CancellationToken cancellationToken)
    {
        // The arguments are either two backup files, or one data directory and the indexes to compare.
        OfflineState before, after;
        if (File.Exists(path))
        {
            before = await ReadStateAsync(path, index: null, cancellationToken);
            after = await ReadStateAsync(fromIndexOrSecondFile, index: null, cancellationToken);
        }
        else
        {
            before = await ReadStateAsync(path, ParseIndex(fromIndexOrSecondFile), cancellationToken);
            after = await ReadStateAsync(path, toIndex is null ? null : ParseIndex(toIndex), cancellationToken);
        }

        var writer = new StreamWriter(output, leaveOpen: true) { NewLine = "\n" };
        await using var writerScope = writer;
        foreach (var line in StateDifference.Between(before.State, after.State))
        {
            await writer.WriteLineAsync(VisibleText.Of(line));
        }
    }

    private static async Task<ServerExitCode> SalvageAsync(
        string path, string file, bool isLossAccepted, TextWriter error, CancellationToken cancellationToken)
    {
        if (File.Exists(file))
        {
            throw new IOException($"{file} already exists and was not overwritten");
        }

        var loaded = await OfflineDirectory.ReadAsync(path, index: null, withUncommitted: true, cancellationToken);
        if (isLossAccepted)
        {
            var target = new FileStream(file, FileMode.CreateNew, FileAccess.Write, FileShare.None, 1 << 16, FileOptions.WriteThrough);
            await using var targetScope = target;
            SnapshotCodec.Write(loaded.State, target);
        }

        if (loaded.IsQuarantined)
        {
            await error.WriteLineAsync(
                $"warning: the state of node {loaded.NodeId} differed from the majority's. Before you restore it, compare it with a backup of the cluster, using '{DiffCommand}'");
        }

        var state = loaded.State;
        await error.WriteLineAsync(string.Create(
            CultureInfo.InvariantCulture,
            $"""
             Node {loaded.NodeId} has the log up to index {loaded.LastIndex} (workers: {state.Workers.Count}, collections: {state.Collections.Count}, shards: {state.Shards.Count}).
             Number of entries that are included but may not have been committed: {loaded.LastIndex - loaded.CommitIndex}.
             Anything that the lost nodes acknowledged after index {loaded.LastIndex} is lost for good: workers that
             registered, collections that were created or deleted, replicas that moved.
             Salvage every surviving node, and restore the backup with the highest index into a new cluster with empty data
             directories. The new cluster may use the same -cluster-id. Never start the nodes of the old cluster again.
             {(isLossAccepted ? $"Wrote {file}. Next, run 'vectron-pd restore {file}'." : $"Nothing was written. If the other nodes are gone for good, repeat the command with {AcceptLossFlag}")}
             """));
        return isLossAccepted ? ServerExitCode.Ok : ServerExitCode.WrongSettings;
    }

    private static async Task<OfflineState> ReadStateAsync(string path, long? index, CancellationToken cancellationToken)
    {
        if (!File.Exists(path))
        {
            return await OfflineDirectory.ReadAsync(path, index, withUncommitted: false, cancellationToken);
        }

        var file = File.OpenRead(path);
        await using var fileScope = file;
        var state = SnapshotCodec.Read(file);

        // A backup has no node identity and no log, so its ids are empty and all its log indexes are the state's index.
        return index is null || index == state.AppliedIndex
            ? new OfflineState(
                NodeId: 0,
                ClusterNumber: 0,
                ClusterUid: "",
                OldestIndex: state.AppliedIndex,
                CommitIndex: state.AppliedIndex,
                LastIndex: state.AppliedIndex,
                State: state)
            : throw new DataDirectoryException($"{path} is a backup and has only the state at index {state.AppliedIndex}");
    }

    private static long ParseIndex(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? index
            : throw new FormatException($"\"{text}\" is not an index: use 0 or a positive number");
}
