using System.Globalization;
using System.Text.Json;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Offline;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.TextFormats;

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

    // A backup belongs to no node.
    private const ulong NodeIdOfBackup = 0;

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
        var command = args[0];
        var emptyPosition = Array.IndexOf(args, "");
        var hasEmptyOperand = emptyPosition > 0;
        if (hasEmptyOperand)
        {
            await error.WriteLineAsync(
                $"{command}: argument {emptyPosition} is empty, so a path or an index is missing");
            return ServerExitCode.WrongSettings;
        }

        try
        {
            RejectDataDirectoryFlag(args);
            RejectOptionAsSalvagePath(args);
            if (args is [_, var path, ..])
            {
                await WarnAboutInnerFoldersAsync(path, error);
            }

            return await DispatchAsync(args, output, error, cancellationToken);
        }
        catch (Exception e) when (LackOfMemory.IsCauseOf(e))
        {
            await error.WriteLineAsync($"{command}: {LackOfMemory.Message}");
            return ServerExitCode.Broken;
        }
        catch (FormatException e)
        {
            await error.WriteLineAsync($"{command}: {SecretText.HidePasswords(e.Message)}");
            return ServerExitCode.WrongSettings;
        }
        catch (Exception e) when (e is DataDirectoryException or UnreadableStateException or InvalidDataException
            or IOException or UnauthorizedAccessException)
        {
            await error.WriteLineAsync($"{command}: {SecretText.HidePasswords(e.Message)}");
            return ServerExitCode.DataDirectoryRefused;
        }
    }

    // A node takes its directory as a flag, so operators try the same here.
    private static void RejectDataDirectoryFlag(string[] args)
    {
        if (args is not [var command, var first, .. var rest])
        {
            return;
        }

        if (first.Split('=', 2) is ["-data-dir" or "--data-dir", .. var attachedValue])
        {
            var operands = string.Join(' ', attachedValue.Concat(rest).DefaultIfEmpty("PATH"));
            throw new FormatException($"leave out -data-dir, and run 'vectron-placementdriver {command} {operands}'");
        }
    }

    // After an empty variable or a typo, an option would become the name of the file that salvage writes.
    private static void RejectOptionAsSalvagePath(string[] args)
    {
        if (args is not [SalvageCommand, .. var operands])
        {
            return;
        }

        var knownNames = NodeSettings.All.Select(setting => setting.Flag)
            .Concat(["accept-loss", "dry-run", "yes", "y", "help", "h", "version"]);
        if (operands.Take(2).FirstOrDefault(word => OptionWord.Matches(word, knownNames)) is { } option)
        {
            var name = OptionWord.GetName(option);
            throw new FormatException($"'{name}' is in the place of a path. If it is one, write ./{name}\n"
                + $"usage: vectron-placementdriver {SalvageCommand} PATH FILE [{AcceptLossFlag}]");
        }
    }

    private static async Task WarnAboutInnerFoldersAsync(string path, TextWriter error)
    {
        foreach (var inner in NodeFolderCheck.FindInnerFolders(path))
        {
            await error.WriteLineAsync(
                $"warning: this reads the data in {path} itself, but a node with that -data-dir uses {inner}");
        }
    }

    private static async Task<ServerExitCode> DispatchAsync(
        string[] args, Stream output, TextWriter error, CancellationToken cancellationToken)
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
                await DumpAsync(path, index: null, output, cancellationToken);
                return ServerExitCode.Ok;
            case [DumpCommand, var path, var index]:
                await DumpAsync(path, ParseIndex(index), output, cancellationToken);
                return ServerExitCode.Ok;
            case [DiffCommand, var path, var secondBackup] when IsBackupFile(path):
                await CompareBackupsAsync(path, secondBackup, output, cancellationToken);
                return ServerExitCode.Ok;
            case [DiffCommand, var path, _, var extra] when IsBackupFile(path):
                throw new FormatException(
                    $"unexpected argument \"{extra}\": give two backups, or a data directory and one or two indexes");
            case [DiffCommand, var path, var from]:
                await CompareIndexesAsync(path, from, to: null, output, cancellationToken);
                return ServerExitCode.Ok;
            case [DiffCommand, var path, var from, var to]:
                await CompareIndexesAsync(path, from, to, output, cancellationToken);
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

    private static async Task InspectAsync(string path, long? index, Stream output, CancellationToken cancellationToken)
    {
        var loaded = await ReadStateAsync(path, index, cancellationToken);
        var state = loaded.State;
        var isBackup = loaded.NodeId == NodeIdOfBackup;
        var kind = isBackup ? "backup" : "directory";
        var description = new OfflineDescription(
            Kind: kind,
            NodeId: loaded.NodeId,
            OldestIndex: loaded.OldestIndex,
            CommitIndex: loaded.CommitIndex,
            LastIndex: loaded.LastIndex,
            StateIndex: state.AppliedIndex,
            Revision: state.Revision,
            ClockUnixMs: state.ClockUnixMs,
            ClusterNumber: state.Identity?.Number ?? loaded.ClusterNumber,
            ClusterUid: state.Identity?.Uid ?? loaded.ClusterUid,
            AssignmentsEpoch: state.AssignmentsEpoch,
            Workers: state.Workers.Count,
            Collections: state.Collections.Count,
            Shards: state.Shards.Count,
            StateHash: StateHash.Of(state).Hash);
        await JsonSerializer.SerializeAsync(output, description, OfflineJson.Default.OfflineDescription, cancellationToken);
        output.WriteByte((byte)'\n');
    }

    private static async Task DumpAsync(string path, long? index, Stream output, CancellationToken cancellationToken)
    {
        var loaded = await ReadStateAsync(path, index, cancellationToken);
        SnapshotCodec.Write(loaded.State, output);
    }

    // As in "diff monday.backup friday.backup".
    private static async Task CompareBackupsAsync(
        string firstBackup, string secondBackup, Stream output, CancellationToken cancellationToken)
    {
        var before = await ReadStateAsync(firstBackup, index: null, cancellationToken);
        var after = await ReadStateAsync(secondBackup, index: null, cancellationToken);
        await WriteDifferenceAsync(before, after, output);
    }

    // As in "diff DIRECTORY 100 200". The second index is optional.
    private static async Task CompareIndexesAsync(
        string directory, string from, string? to, Stream output, CancellationToken cancellationToken)
    {
        var before = await ReadStateAsync(directory, ParseIndex(from), cancellationToken);
        long? toIndex = to is null ? null : ParseIndex(to);
        var after = await ReadStateAsync(directory, toIndex, cancellationToken);
        await WriteDifferenceAsync(before, after, output);
    }

    private static async Task WriteDifferenceAsync(OfflineState before, OfflineState after, Stream output)
    {
        await using var writer = new StreamWriter(output, leaveOpen: true) { NewLine = "\n" };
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
        var isEmpty = loaded.State is { Identity: null, Workers.Count: 0, Collections.Count: 0 };
        if (!isLossAccepted)
        {
            var advice =
                $"Nothing was written. If the other nodes are gone for good, repeat the command with {AcceptLossFlag}";
            await (isEmpty
                ? ReportEmptyNodeAsync(loaded, "Nothing was written", error)
                : ReportSalvageAsync(loaded, advice, error));
            return ServerExitCode.WrongSettings; // The flag is missing.
        }

        WriteBackup(loaded, file);
        await (isEmpty
            ? ReportEmptyNodeAsync(loaded, $"Wrote {file}, but do not restore it", error)
            : ReportSalvageAsync(loaded, $"Wrote {file}. Next, run {ShellCommand.Of("restore", file)}.", error));
        return ServerExitCode.Ok;
    }

    // Half a backup would later be reported as damaged, and would keep this command from running again.
    private static void WriteBackup(OfflineState loaded, string file)
    {
        if (!Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(file))))
        {
            throw new IOException($"{file} cannot be written: its folder does not exist");
        }

        var unfinishedPath = DurableFile.GetUnfinishedPath(file);
        var target = DurableFile.CreateNew(unfinishedPath, isPrivate: true);
        try
        {
            using (target)
            {
                SnapshotCodec.Write(loaded.State, target);
            }

            DurableFile.Publish(unfinishedPath, file, overwrite: false);
        }
        finally
        {
            File.Delete(unfinishedPath);
        }
    }

    private static Task ReportEmptyNodeAsync(OfflineState loaded, string outcome, TextWriter error) =>
        error.WriteLineAsync(
            $"warning: node {loaded.NodeId} is empty: this directory has never held a cluster's state. {outcome}. "
            + "Salvage a node that has kept its data, or use a backup.");

    private static async Task ReportSalvageAsync(OfflineState loaded, string nextStep, TextWriter error)
    {
        if (loaded.IsQuarantined)
        {
            await error.WriteLineAsync(
                $"warning: the state of node {loaded.NodeId} differed from the majority's. Before you restore it, compare it with a backup of the cluster, using '{DiffCommand}'");
        }

        await error.WriteLineAsync(DescribeSalvage(loaded, nextStep));
    }

    private static string DescribeSalvage(OfflineState loaded, string nextStep)
    {
        var state = loaded.State;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"""
             Node {loaded.NodeId} has the log up to index {loaded.LastIndex} (workers: {state.Workers.Count}, collections: {state.Collections.Count}, shards: {state.Shards.Count}).
             Number of entries that are included but may not have been committed: {loaded.LastIndex - loaded.CommitIndex}.
             Anything that the lost nodes acknowledged after index {loaded.LastIndex} is lost for good: workers that
             registered, collections that were created or deleted, replicas that moved.
             Salvage every surviving node, and restore the backup with the highest index into a new cluster with empty data
             directories. The new cluster may use the same -cluster-id. Never start the nodes of the old cluster again.
             {nextStep}
             """);
    }

    // A path that is not a file is taken for a data directory.
    private static bool IsBackupFile(string path) => File.Exists(path);

    // Without an index, reads the newest committed state.
    private static async Task<OfflineState> ReadStateAsync(string path, long? index, CancellationToken cancellationToken)
    {
        if (!IsBackupFile(path))
        {
            return await OfflineDirectory.ReadAsync(path, index, withUncommitted: false, cancellationToken);
        }

        await using var file = File.OpenRead(path);
        using var lines = new BackupLineReader(file, path).ReadUnchecked().GetEnumerator();
        await using var content = new ConcatenatedStream(lines);
        var state = SnapshotCodec.Read(content);
        if (index is not null && index != state.AppliedIndex)
        {
            throw new DataDirectoryException(
                $"{path} is a backup and has only the state at index {state.AppliedIndex}");
        }

        // A backup has no node identity and no log, so its ids are empty and all its log indexes are the state's index.
        return new OfflineState(
            NodeId: NodeIdOfBackup,
            ClusterNumber: 0,
            ClusterUid: "",
            OldestIndex: state.AppliedIndex,
            CommitIndex: state.AppliedIndex,
            LastIndex: state.AppliedIndex,
            State: state);
    }

    private static long ParseIndex(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? index
            : throw new FormatException($"\"{text}\" is not an index: use 0 or a positive number");
}
