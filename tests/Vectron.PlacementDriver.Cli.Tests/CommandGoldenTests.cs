using System.CommandLine;
using System.Text.Json;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Every command has one golden file for its table output and one for its JSON output.</summary>
public sealed partial class CommandGoldenTests : IAsyncLifetime
{
    private static readonly string[] CompletionCommands = ["completion"];

    // All other commands change something.
    private static readonly string[] ReadOnlyCommands =
    [
        "status", "members", "leader", "workers", "collections", "shards", "route", "explain", "can-stop", "plan", "moves", "history", "scheduling",
        "watch", "backup", "backup-check", "doctor", "verify", "placement-show", "settings-get", "settings-history", "completion",
    ];

    // The numbers in these outputs depend on elections and on the scheduler.
    private static readonly string[] WithVaryingNumbers =
    [
        "members", "explain", "watch", "verify", "moves", "shards", "history", "plan", "settings-history", "leader-transfer", "backup", "backup-check",
        "leader-transfer-dry-run", "freeze-leave-dry-run", "worker-maintenance-dry-run",
    ];

    // This test has its own cluster, because its commands change the nodes and workers permanently.
    private readonly ClusterFixture cluster = new();
    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-golden-").FullName;
    private readonly List<DriverProcess> newcomers = [];

    public static TheoryData<string> Commands => [.. CommandNames(CommandTree.Build(), "")];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in newcomers)
        {
            await node.DisposeAsync();
        }

        Directory.Delete(directory, recursive: true);
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void EveryCommand_HasGoldenFiles(string command)
    {
        var golden = Path.Combine(AppContext.BaseDirectory, "Golden");
        string[] files = CompletionCommands.Contains(command) ? [$"{command}-bash.txt"] : [$"{command}.txt", $"{command}-json.txt"];

        files.Where(file => !File.Exists(Path.Combine(golden, file))).Should().BeEmpty("vectron-pd {0} needs a golden file", command);
    }

    [Fact]
    public void DryRun_IsOfferedByEveryCommandThatChangesSomething_AndHasItsGoldenOutput()
    {
        var withDryRun = CommandNames(CommandTree.Build(), "", command => command.Options.Contains(Change.DryRun)).ToArray();

        CommandNames(CommandTree.Build(), "").Except(ReadOnlyCommands).Should().BeEquivalentTo(withDryRun);
        var golden = Path.Combine(AppContext.BaseDirectory, "Golden");
        withDryRun.Where(command => !File.Exists(Path.Combine(golden, $"{command}-dry-run.txt"))).Should().BeEmpty();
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
            await SaveAndFreezeAsync();
            await ChangeMembersAsync();
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    private async Task RunReadOnlyCommandsAsync()
    {
        await TableAndJsonAsync("leader");
        await JsonAsync("members");
        await TableAndJsonAsync("explain", "explain", "1");
        await TableAndJsonAsync("can-stop", "can-stop", "1");
        Check("watch", await FirstLineAsync("watch", "--collection", "docs"));
        Check("watch-json", await FirstLineAsync("watch", "--collection", "docs", "-o", "json"));
        await TableAndJsonAsync("verify");
        await TableAndJsonAsync("placement-show", "placement", "show", "docs");
        await TableAndJsonAsync("moves");
        await DryRunAsync("rebalance");
        await TableAndJsonAsync("rebalance");
        await TableAsync("rebalance-wait", "rebalance", "--wait");
        await JsonAsync("collections");
        await JsonAsync("shards", "shards", "docs");
        await JsonAsync("route", "route", "docs", "hello");
        await JsonAsync("doctor");
    }

    private async Task ChangeSchedulingAsync()
    {
        await DryRunAsync("scheduling-pause", "scheduling", "pause", "merge", "--reason", "night shift");
        await TableAsync("scheduling-pause", "scheduling", "pause", "merge", "--reason", "night shift");
        await TableAndJsonAsync("scheduling");
        await DryRunAsync("scheduling-resume", "scheduling", "resume", "all");
        await TableAsync("scheduling-resume", "scheduling", "resume", "merge");
        await JsonAsync("scheduling-pause", "scheduling", "pause", "merge");
        await JsonAsync("scheduling-resume", "scheduling", "resume", "merge");
        foreach (var kind in new[] { "repair", "drain", "rebalance", "leader-balance" })
        {
            // Pause scheduling, because later commands cause moves and no worker is running to execute them.
            (await cluster.RunAsync("scheduling", "pause", kind)).ExitCode.Should().Be(0);
        }

        await TableAndJsonAsync("plan");
        var plan = await cluster.RunAsync("plan", "-o", "json");
        using var json = JsonDocument.Parse(plan.Output);
        await DryRunAsync("plan-apply", "plan", "apply", json.RootElement.GetProperty("hash").GetString()!);
        await TableAndJsonAsync("plan-apply", "plan", "apply", json.RootElement.GetProperty("hash").GetString()!);
        await DryRunAsync("settings-set", "settings", "set", "max_workers=500");
        await JsonAsync("settings-get", "settings", "get");
        await JsonAsync("settings-set", "settings", "set", "max_workers=500");
        await JsonAsync("settings-history", "settings", "history");
    }

    private async Task ChangeCollectionsAsync()
    {
        await DryRunAsync("collections-create", "collections", "create", "notes", "--dimension", "8");
        await TableAsync("collections-create", "collections", "create", "notes", "--dimension", "8");
        await JsonAsync("collections-create", "collections", "create", "more", "--dimension", "8");
        await DryRunAsync("collections-delete", "collections", "delete", "notes");
        await TableAsync("collections-delete", "collections", "delete", "notes", "--yes");
        await JsonAsync("collections-delete", "collections", "delete", "more", "--yes");
        await DryRunAsync("placement-set", "placement", "set", "docs", "--avoid-zone", "moon");
        await TableAndJsonAsync("placement-set", "placement", "set", "docs", "--avoid-zone", "moon", "--dry-run");
        await TableAndJsonAsync("history", "history", "--subject", "scheduling");
    }

    private async Task ChangeWorkersAsync()
    {
        foreach (var id in new[] { 5, 6, 7, 8 })
        {
            await cluster.Nodes[0].Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"worker-{id}:9190", RaftAddress = $"worker-{id}:9191" });
        }

        await DryRunAsync("worker-maintenance", "worker", "maintenance", "4", "15m");
        await TableAsync("worker-maintenance", "worker", "maintenance", "4", "15m");
        await JsonAsync("worker-maintenance", "worker", "maintenance", "4", "0");
        await DryRunAsync("worker-drain", "worker", "drain", "4");
        await JsonAsync("worker-drain-dry-run", "worker", "drain", "4", "--dry-run");
        await TableAndJsonAsync("worker-drain", "worker", "drain", "4");
        await TableAsync("worker-drain-wait", "worker", "drain", "4", "--wait", "--wait-timeout", "1s");
        await DryRunAsync("worker-undrain", "worker", "undrain", "4");
        await TableAndJsonAsync("worker-undrain", "worker", "undrain", "4");
        await DryRunAsync("worker-remove", "worker", "remove", "5");
        await TableAsync("worker-remove", "worker", "remove", "5");
        await JsonAsync("worker-remove", "worker", "remove", "6");
        await DryRunAsync("worker-disk-lost", "worker", "disk-lost", "1");
        await TableAsync("worker-disk-lost", "worker", "disk-lost", "7", "--yes");
        await JsonAsync("worker-disk-lost", "worker", "disk-lost", "8", "--yes");
    }

    private async Task ChangeMembersAsync()
    {
        var members = await cluster.Nodes[0].Operator.GetClusterStatusAsync(new GetClusterStatusRequest());
        var node3Incarnation = members.Nodes.Single(node => node.NodeId == 3).Incarnation;
        await DryRunAsync("members-readmit", "members", "readmit", "3", node3Incarnation);
        await TableAndJsonAsync("members-readmit", "members", "readmit", "3", node3Incarnation);
        var node4Address = await StartAsync(4);
        await DryRunAsync("members-add", "members", "add", "4", node4Address);
        await TableAsync("members-add", "members", "add", "4", node4Address);
        (await cluster.RunAsync("members")).Output.Should().NotContain("not a member", "it was just added");
        await EnsureFollowerAsync(4);
        await DryRunAsync("members-remove", "members", "remove", "4");
        await TableAsync("members-remove", "members", "remove", "4", "--yes");
        await JsonAsync("members-add", "members", "add", "5", await StartAsync(5));
        await EnsureFollowerAsync(5);
        await JsonAsync("members-remove", "members", "remove", "5", "--yes");
        await EnsureFollowerAsync(3);
        var node6Address = await StartAsync(6);
        await DryRunAsync("members-replace", "members", "replace", "3", "6", node6Address);
        await TableAsync("members-replace", "members", "replace", "3", "6", node6Address, "--yes");
        await EnsureFollowerAsync(6);
        await JsonAsync("members-replace", "members", "replace", "6", "7", await StartAsync(7), "--yes");
        await DryRunAsync("leader-transfer", "leader", "transfer");
        await JsonAsync("leader-transfer", "leader", "transfer");
    }

    private async Task SaveAndFreezeAsync()
    {
        var backup = Path.Combine(directory, "backup.jsonl");
        await JsonAsync("backup", "backup", backup);
        await JsonAsync("backup-check", "backup", "check", backup);
        await DryRunAsync("freeze-declare", "freeze", "declare", "--reason", "tape 7");
        await TableAsync("freeze-declare", "freeze", "declare", "--reason", "tape 7");
        await DryRunAsync("freeze-leave", "freeze", "leave", "--force");
        await JsonAsync("freeze-leave", "freeze", "leave", "--yes", "--force");
        await JsonAsync("freeze-declare", "freeze", "declare", "--reason", "tape 8");
        (await cluster.RunAsync("freeze", "leave", "--yes", "--force")).ExitCode.Should().Be(0);
    }

    private async Task<string> StartAsync(ulong nodeId)
    {
        var node = cluster.Newcomer(nodeId);
        newcomers.Add(node);
        await node.StartAndWaitForStateAsync();
        return node.Addresses.Raft;
    }

    // Returns the first output line of a command that does not exit by itself.
    private async Task<CliRun> FirstLineAsync(params string[] arguments)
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
            var status = await cluster.Nodes[0].Operator.GetClusterStatusAsync(new GetClusterStatusRequest());
            if (status.LeaderNodeId == nodeId)
            {
                await cluster.RunAsync("leader", "transfer");
            }

            return status.LeaderNodeId != 0 && status.LeaderNodeId != nodeId;
        },
        () => $"a node other than {nodeId} should be the leader");

    private static IEnumerable<string> CommandNames(Command command, string path, Predicate<Command>? filter = null)
    {
        foreach (var child in command.Subcommands)
        {
            var name = path.Length == 0 ? child.Name : $"{path}-{child.Name}";
            if (child.Action is not null && filter?.Invoke(child) != false)
            {
                yield return name;
            }

            foreach (var descendant in CommandNames(child, name, filter))
            {
                yield return descendant;
            }
        }
    }
}
