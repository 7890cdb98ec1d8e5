using System.CommandLine;
using System.Text.Json;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

/// <summary>Every command has one golden file for its table output and one for its JSON output.</summary>
public sealed partial class CommandGoldenTests : IAsyncLifetime
{
    private static readonly string[] CompletionCommands = ["completion"];

    // Every command that is not listed here modifies the cluster.
    private static readonly string[] ReadOnlyCommands =
    [
        "status", "members", "leader", "workers", "collections", "shards", "route", "explain", "can-stop", "plan", "moves", "history", "scheduling",
        "watch", "backup", "backup-check", "backup-list", "doctor", "verify", "placement-show", "settings-get", "settings-history", "completion", "haproxy-config",
        "certs-create-ca", "certs-create-node", "certs-create-worker", "certs-create-gateway", "certs-create-operator",
        "certs-list", "certs-renew", "debug", "collections-show",
        "certs-create-viewer", "certs-create-scrubber", "certs-create-tenant-admin", "access-create-token",
        "access-revocations", "access-callers", "certs-create-backup", "pools",
    ];

    // The numbers in these outputs depend on elections and on the scheduler.
    private static readonly string[] GoldensWithVaryingNumbers =
    [
        "members", "explain", "watch", "verify", "moves", "shards", "history", "plan", "settings-history", "leader-transfer", "backup", "backup-check",
        "leader-transfer-dry-run", "freeze-leave-dry-run", "worker-maintenance-dry-run",
    ];

    // This test has its own cluster, because its commands change the nodes and workers permanently.
    private readonly ClusterFixture cluster = new();
    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-golden-").FullName;
    private readonly List<DriverProcess> addedNodes = [];

    public static TheoryData<string> Commands => [.. GetCommandNames(CommandTree.Build(), "")];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in addedNodes)
        {
            await node.DisposeAsync();
        }

        Directory.Delete(directory, recursive: true);
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void EveryCommand_HasGoldenFiles(string command)
    {
        var goldenDirectory = Path.Combine(AppContext.BaseDirectory, "Golden");
        string[] files = CompletionCommands.Contains(command) ? [$"{command}-bash.txt"] : [$"{command}.txt", $"{command}-json.txt"];

        files.Where(file => !File.Exists(Path.Combine(goldenDirectory, file))).Should().BeEmpty("vectron-pd {0} needs a golden file", command);
    }

    [Fact]
    public void EveryModifyingCommand_HasADryRunOptionAndADryRunGoldenFile()
    {
        var commandsWithDryRun = GetCommandNames(CommandTree.Build(), "", command => command.Options.Contains(ChangeCommand.DryRun)).ToArray();

        GetCommandNames(CommandTree.Build(), "").Except(ReadOnlyCommands).Should().BeEquivalentTo(commandsWithDryRun);
        var goldenDirectory = Path.Combine(AppContext.BaseDirectory, "Golden");
        commandsWithDryRun.Where(command => !File.Exists(Path.Combine(goldenDirectory, $"{command}-dry-run.txt"))).Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Commands_RunInSequence_MatchTheirGoldenFiles()
    {
        await cluster.InitializeAsync();
        try
        {
            await RunReadOnlyCommandsAsync();
            await ChangeSchedulingAsync();
            await ChangeCollectionsAsync();
            await ChangeWorkersAsync();
            await BackUpAndFreezeAsync();
            await ChangeMembersAsync();
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    private async Task RunReadOnlyCommandsAsync()
    {
        await CheckTableAndJsonAsync("leader");
        await CheckJsonAsync("members");
        await CheckTableAndJsonAsync("haproxy-config", "haproxy-config", "--http-port", cluster.HttpPorts);
        await CheckTableAsync("debug", "debug", Path.Combine(directory, "1.zip"), "--http-port", cluster.HttpPorts);
        await CheckJsonAsync("debug", "debug", Path.Combine(directory, "2.zip"), "--http-port", cluster.HttpPorts);
        await CheckTableAndJsonAsync("explain", "explain", "1");
        await CheckTableAndJsonAsync("can-stop", "can-stop", "1");
        ShouldMatchGolden("watch", await ReadFirstLineAsync("watch", "--collection", "docs"));
        ShouldMatchGolden("watch-json", await ReadFirstLineAsync("watch", "--collection", "docs", "-o", "json"));
        await CheckTableAndJsonAsync("verify");
        await CheckTableAndJsonAsync("placement-show", "placement", "show", "docs");
        await CheckTableAndJsonAsync("moves");
        await CheckDryRunAsync("rebalance");
        await CheckTableAndJsonAsync("rebalance");
        await CheckTableAsync("rebalance-wait", "rebalance", "--wait");
        await CheckJsonAsync("collections");
        await CheckTableAndJsonAsync("collections-show", "collections", "show", "docs");
        await CheckJsonAsync("shards", "shards", "docs");
        await CheckJsonAsync("route", "route", "docs", "hello");
        await CheckJsonAsync("doctor");
    }

    private async Task ChangeSchedulingAsync()
    {
        await CheckDryRunAsync("scheduling-pause", "scheduling", "pause", "merge", "--reason", "night shift");
        await CheckTableAsync("scheduling-pause", "scheduling", "pause", "merge", "--reason", "night shift");
        await CheckTableAndJsonAsync("scheduling");
        await CheckDryRunAsync("scheduling-resume", "scheduling", "resume", "all");
        await CheckTableAsync("scheduling-resume", "scheduling", "resume", "merge");
        await CheckJsonAsync("scheduling-pause", "scheduling", "pause", "merge");
        await CheckJsonAsync("scheduling-resume", "scheduling", "resume", "merge");
        foreach (var kind in new[] { "repair", "drain", "rebalance", "leader-balance" })
        {
            // Pause scheduling. Otherwise later commands would start moves, which no running worker could carry out.
            (await cluster.RunAsync("scheduling", "pause", kind)).ExitCode.Should().Be(0);
        }

        await CheckTableAndJsonAsync("plan");
        var plan = await cluster.RunAsync("plan", "-o", "json");
        using var json = JsonDocument.Parse(plan.Output);
        await CheckDryRunAsync("plan-apply", "plan", "apply", json.RootElement.GetProperty("hash").GetString()!);
        await CheckTableAndJsonAsync("plan-apply", "plan", "apply", json.RootElement.GetProperty("hash").GetString()!);
        await CheckDryRunAsync("settings-set", "settings", "set", "max_workers=500");
        await CheckJsonAsync("settings-get", "settings", "get");
        await CheckJsonAsync("settings-set", "settings", "set", "max_workers=500");
        await CheckJsonAsync("settings-history", "settings", "history");
    }

    private async Task ChangeCollectionsAsync()
    {
        await CheckDryRunAsync("collections-create", "collections", "create", "notes", "--dimension", "8");
        await CheckTableAsync("collections-create", "collections", "create", "notes", "--dimension", "8");
        await CheckJsonAsync("collections-create", "collections", "create", "more", "--dimension", "8");
        await CheckDryRunAsync("collections-delete", "collections", "delete", "notes");
        await CheckTableAsync("collections-delete", "collections", "delete", "notes", "--yes");
        await CheckJsonAsync("collections-delete", "collections", "delete", "more", "--yes");
        await CheckDryRunAsync("placement-set", "placement", "set", "docs", "--avoid-zone", "moon");
        await CheckTableAndJsonAsync("placement-set", "placement", "set", "docs", "--avoid-zone", "moon", "--dry-run");
        await CheckTableAndJsonAsync("history", "history", "--subject", "scheduling");
    }

    private async Task ChangeWorkersAsync()
    {
        foreach (var id in new[] { 5, 6, 7, 8 })
        {
            await cluster.Nodes[0].Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"worker-{id}:9190", RaftAddress = $"worker-{id}:9191" });
        }

        await CheckDryRunAsync("worker-maintenance", "worker", "maintenance", "4", "15m");
        await CheckTableAsync("worker-maintenance", "worker", "maintenance", "4", "15m");
        await CheckJsonAsync("worker-maintenance", "worker", "maintenance", "4", "0");
        await CheckDryRunAsync("worker-drain", "worker", "drain", "4");
        await CheckJsonAsync("worker-drain-dry-run", "worker", "drain", "4", "--dry-run");
        await CheckTableAndJsonAsync("worker-drain", "worker", "drain", "4");

        // Retry, because on a busy machine the wait may time out before the command has seen any progress.
        await Retry.UntilPassedAsync(async () => ShouldMatchGolden(
            "worker-drain-wait", await cluster.RunAsync("worker", "drain", "4", "--wait", "--wait-timeout", "1s")));
        await CheckDryRunAsync("worker-undrain", "worker", "undrain", "4");
        await CheckTableAndJsonAsync("worker-undrain", "worker", "undrain", "4");
        await CheckDryRunAsync("worker-remove", "worker", "remove", "5");
        await CheckTableAsync("worker-remove", "worker", "remove", "5");
        await CheckJsonAsync("worker-remove", "worker", "remove", "6");
        await CheckDryRunAsync("pools-add", "pools", "add", "large", "w20.test:9191");
        await CheckTableAndJsonAsync("pools-add", "pools", "add", "large", "w20.test:9191");
        await CheckTableAndJsonAsync("pools", "pools");
        await CheckDryRunAsync("pools-remove", "pools", "remove", "w20.test:9191");
        await CheckTableAndJsonAsync("pools-remove", "pools", "remove", "w20.test:9191");
        await CheckDryRunAsync("worker-decommission", "worker", "decommission", "5", "6");
        await CheckTableAndJsonAsync("worker-decommission", "worker", "decommission", "5", "6");
        await CheckDryRunAsync("worker-disk-lost", "worker", "disk-lost", "1");
        await CheckTableAsync("worker-disk-lost", "worker", "disk-lost", "7", "--yes");
        await CheckJsonAsync("worker-disk-lost", "worker", "disk-lost", "8", "--yes");

        // No worker of this cluster has returned without its data, so these are refusals.
        await CheckDryRunAsync("worker-disk-sound", "worker", "disk-sound", "2");
        await CheckTableAndJsonAsync("worker-disk-sound", "worker", "disk-sound", "2", "--yes");
    }

    private async Task ChangeMembersAsync()
    {
        var clusterStatus = await cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest());
        var node3Incarnation = clusterStatus.Nodes.Single(node => node.NodeId == 3).Incarnation;
        await CheckDryRunAsync("members-readmit", "members", "readmit", "3", node3Incarnation);
        await CheckTableAndJsonAsync("members-readmit", "members", "readmit", "3", node3Incarnation);
        var node4Address = await StartNewNodeAsync(4);
        await CheckDryRunAsync("members-add", "members", "add", "4", node4Address);
        await CheckTableAsync("members-add", "members", "add", "4", node4Address);
        (await cluster.RunAsync("members")).Output.Should().NotContain("not a member", "node 4 was just added");
        await EnsureFollowerAsync(4);
        await CheckDryRunAsync("members-remove", "members", "remove", "4");
        await CheckTableAsync("members-remove", "members", "remove", "4", "--yes");
        await CheckJsonAsync("members-add", "members", "add", "5", await StartNewNodeAsync(5));
        await EnsureFollowerAsync(5);
        await CheckJsonAsync("members-remove", "members", "remove", "5", "--yes");
        await EnsureFollowerAsync(3);
        var node6Address = await StartNewNodeAsync(6);
        await CheckDryRunAsync("members-replace", "members", "replace", "3", "6", node6Address);
        await CheckTableAsync("members-replace", "members", "replace", "3", "6", node6Address, "--yes");
        await EnsureFollowerAsync(6);
        await CheckJsonAsync("members-replace", "members", "replace", "6", "7", await StartNewNodeAsync(7), "--yes");
        await CheckDryRunAsync("leader-transfer", "leader", "transfer");
        await CheckJsonAsync("leader-transfer", "leader", "transfer");
    }

    private async Task BackUpAndFreezeAsync()
    {
        var backupPath = Path.Combine(directory, "backup.jsonl");
        await CheckJsonAsync("backup", "backup", backupPath);
        await CheckJsonAsync("backup-check", "backup", "check", backupPath);
        await CheckDryRunAsync("freeze-declare", "freeze", "declare", "--reason", "tape 7");
        await CheckTableAsync("freeze-declare", "freeze", "declare", "--reason", "tape 7");
        await CheckDryRunAsync("freeze-leave", "freeze", "leave", "--force");
        await CheckJsonAsync("freeze-leave", "freeze", "leave", "--yes", "--force");
        await CheckJsonAsync("freeze-declare", "freeze", "declare", "--reason", "tape 8");
        (await cluster.RunAsync("freeze", "leave", "--yes", "--force")).ExitCode.Should().Be(0);
    }

    private async Task<string> StartNewNodeAsync(ulong nodeId)
    {
        var node = cluster.CreateJoiningNode(nodeId);
        addedNodes.Add(node);
        await node.StartAndWaitUntilRespondingAsync();
        return node.Addresses.Raft;
    }

    // Returns the first output line of a command that does not exit by itself.
    private async Task<CliRun> ReadFirstLineAsync(params string[] arguments)
    {
        using var process = CliProcess.Start([.. arguments, "--address", cluster.Addresses]);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        try
        {
            return new CliRun(0, $"{await process.StandardOutput.ReadLineAsync(timeout.Token)}\n", "");
        }
        finally
        {
            process.Kill();
        }
    }

    // Moves the leadership away from a node, because the leader cannot be removed.
    private Task EnsureFollowerAsync(ulong nodeId) => Eventually.TrueAsync(
        async () =>
        {
            var status = await cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest());
            if (status.LeaderNodeId == nodeId)
            {
                await cluster.RunAsync("leader", "transfer");
                await cluster.WaitUntilAllMembersServeAsync();
            }

            return status.LeaderNodeId != 0 && status.LeaderNodeId != nodeId;
        },
        () => $"a node other than {nodeId} should be the leader");

    private static IEnumerable<string> GetCommandNames(Command command, string path, Predicate<Command>? filter = null)
    {
        foreach (var child in command.Subcommands)
        {
            var name = path.Length == 0 ? child.Name : $"{path}-{child.Name}";
            if (child.Action is not null && filter?.Invoke(child) != false)
            {
                yield return name;
            }

            foreach (var descendant in GetCommandNames(child, name, filter))
            {
                yield return descendant;
            }
        }
    }
}
