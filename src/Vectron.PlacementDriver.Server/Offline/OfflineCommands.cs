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
    private const string Inspect = "inspect";
    private const string Dump = "dump";
    private const string Diff = "diff";
    private const string Salvage = "salvage";
    private const string AcceptLoss = "--accept-loss";

    /// <summary>The usage of these subcommands, for the help text.</summary>
    public const string Usage =
        $"""
          vectron-placementdriver {Inspect} PATH [INDEX]
              summarizes a backup or a stopped node's data directory; INDEX must still be in the log
          vectron-placementdriver {Dump} PATH [INDEX]
              prints the whole state as JSON lines, in the backup format
          vectron-placementdriver {Diff} PATH FROM [TO]
              prints the objects that differ between two indexes or two backups: - old value, + new value
          vectron-placementdriver {Salvage} PATH FILE [{AcceptLoss}]
              after a majority of the nodes is lost: reports what may be missing, and writes a backup from a
              surviving node's data directory, to restore into a new cluster
        """;

    /// <summary>Whether an argument is one of these subcommands.</summary>
    public static bool Has(string name) => name is Inspect or Dump or Diff or Salvage;

    /// <summary>Runs a subcommand.</summary>
    public static async Task<ServerExitCode> RunAsync(string[] args, Stream output, TextWriter error, CancellationToken cancellationToken)
    {
        try
        {
            switch (args)
            {
                case [Inspect, var path]:
                    await InspectAsync(path, null, output, cancellationToken);
                    return ServerExitCode.Ok;
                case [Inspect, var path, var index]:
                    await InspectAsync(path, ParseIndex(index), output, cancellationToken);
                    return ServerExitCode.Ok;
                case [Dump, var path]:
                    SnapshotCodec.Write((await ReadAsync(path, null, cancellationToken)).State, output);
                    return ServerExitCode.Ok;
                case [Dump, var path, var index]:
                    SnapshotCodec.Write((await ReadAsync(path, ParseIndex(index), cancellationToken)).State, output);
                    return ServerExitCode.Ok;
                case [Diff, var path, var from]:
                    await CompareAsync(path, from, path, null, output, cancellationToken);
                    return ServerExitCode.Ok;
                case [Diff, var path, var from, var to]:
                    await CompareAsync(path, from, path, to, output, cancellationToken);
                    return ServerExitCode.Ok;
                case [Salvage, var path, var file]:
                    return await SalvageAsync(path, file, acceptsLoss: false, error, cancellationToken);
                case [Salvage, var path, var file, AcceptLoss]:
                    return await SalvageAsync(path, file, acceptsLoss: true, error, cancellationToken);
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
        var loaded = await ReadAsync(path, index, cancellationToken);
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
        string fromPath, string from, string toPath, string? to, Stream output, CancellationToken cancellationToken)
    {
        // Two backups, or two indexes of one directory.
        var isFile = File.Exists(fromPath);
        var before = await ReadAsync(fromPath, isFile ? null : ParseIndex(from), cancellationToken);
        var after = await ReadAsync(isFile ? from : toPath, isFile || to is null ? null : ParseIndex(to), cancellationToken);
        var writer = new StreamWriter(output, leaveOpen: true) { NewLine = "\n" };
        await using var writerScope = writer;
        foreach (var line in StateDifference.Between(before.State, after.State))
        {
            await writer.WriteLineAsync(VisibleText.Of(line));
        }
    }

    private static async Task<ServerExitCode> SalvageAsync(
        string path, string file, bool acceptsLoss, TextWriter error, CancellationToken cancellationToken)
    {
        if (File.Exists(file))
        {
            throw new IOException($"{file} already exists and was not overwritten");
        }

        var loaded = await OfflineDirectory.ReadAsync(path, index: null, withUncommitted: true, cancellationToken);
        if (acceptsLoss)
        {
            var target = new FileStream(file, FileMode.CreateNew, FileAccess.Write, FileShare.None, 1 << 16, FileOptions.WriteThrough);
            await using var targetScope = target;
            SnapshotCodec.Write(loaded.State, target);
        }

        var state = loaded.State;
        await error.WriteLineAsync(string.Create(
            CultureInfo.InvariantCulture,
            $"""
             Node {loaded.NodeId} has the log up to index {loaded.LastIndex}: {state.Workers.Count} workers, {state.Collections.Count} collections, {state.Shards.Count} shards.
             {loaded.LastIndex - loaded.CommitIndex} of its entries may not have been committed; they are included.
             Anything that the lost nodes acknowledged after index {loaded.LastIndex} is lost for good: workers that
             registered, collections that were created or deleted, replicas that moved.
             Salvage every surviving node, and restore the one with the highest index into a new cluster with empty data
             directories. It may keep the -cluster-id. Never start the nodes of the old cluster again.
             {(acceptsLoss ? $"Wrote {file}. Next: vectron-pd restore {file}" : $"Nothing was written. If the other nodes are gone for good, repeat the command with {AcceptLoss}")}
             """));
        return acceptsLoss ? ServerExitCode.Ok : ServerExitCode.WrongSettings;
    }

    private static async Task<OfflineState> ReadAsync(string path, long? index, CancellationToken cancellationToken)
    {
        if (!File.Exists(path))
        {
            return await OfflineDirectory.ReadAsync(path, index, withUncommitted: false, cancellationToken);
        }

        var file = File.OpenRead(path);
        await using var fileScope = file;
        var state = SnapshotCodec.Read(file);
        return index is null || index == state.AppliedIndex
            ? new OfflineState(0, 0, "", state.AppliedIndex, state.AppliedIndex, state.AppliedIndex, state)
            : throw new DataDirectoryException($"{path} is a backup and has only the state at index {state.AppliedIndex}");
    }

    private static long ParseIndex(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? index
            : throw new FormatException($"\"{text}\" is not an index: use 0 or a positive number");
}
