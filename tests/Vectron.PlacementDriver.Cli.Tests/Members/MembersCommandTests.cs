using System.Text.Json;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Members;

[Collection(SharedCluster.Name)]
public sealed class MembersCommandTests(ClusterFixture cluster)
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Transfer_OfTheLeadership_MakesAnotherNodeTheLeader()
    {
        var before = await cluster.RunAsync("leader");
        var run = await cluster.RunAsync("leader", "transfer");
        await cluster.WaitUntilAllMembersServeAsync();
        var after = await cluster.RunAsync("leader");

        GoldenOutput.ShouldEqual("leader-transfer", run, cluster, maskNumbers: true);
        cluster.Nodes.Select(node => node.Addresses.Grpc).Should().Contain(before.Output.Trim()).And.Contain(after.Output.Trim());
        after.Output.Should().NotBe(before.Output);
    }

    [Fact]
    public async Task Transfer_ToEachNode_MakesThatNodeTheLeader()
    {
        foreach (var node in cluster.Nodes)
        {
            var run = await cluster.RunAsync("leader", "transfer", $"{node.NodeId}");
            await cluster.WaitUntilAllMembersServeAsync();

            run.Output.Should().StartWith($"node {node.NodeId} leads\n", run.Errors);
            (await cluster.RunAsync("leader")).Output.Trim().Should().Be(node.Addresses.Grpc);
        }

        (await cluster.RunAsync("leader", "transfer", "3")).Output.Should().Be("node 3 leads\nnothing changed\n");
        (await cluster.RunAsync("leader", "transfer", "2", "--dry-run")).Output.Should().StartWith("node 2 is up to date and can lead");
        (await cluster.RunAsync("leader", "transfer", "2", "--dry-run", "-o", "json")).Output
            .Should().Contain("\"wouldChange\": true");
        (await cluster.RunAsync("leader", "transfer", "3", "--dry-run", "-o", "json")).Output
            .Should().Contain("\"wouldChange\": false");
        (await cluster.RunAsync("leader", "transfer", "9")).ExitCode.Should().Be((int)ExitCode.NotFound);
    }

    [Theory]
    [InlineData("members-remove-unconfirmed", "remove", "3")]
    [InlineData("members-remove-unknown", "remove", "9", "--yes")]
    [InlineData("members-replace-stranger", "replace", "9", "4", "127.0.0.1:1", "--yes")]
    [InlineData("members-replace-by-member", "replace", "3", "3", "127.0.0.1:1", "--yes")]
    [InlineData("members-add-wildcard", "add", "4", "0.0.0.0:7001")]
    public async Task MembershipChange_InvalidOrUnconfirmed_FailsWithTheReason(string goldenName, params string[] arguments) =>
        GoldenOutput.ShouldEqual(goldenName, await cluster.RunAsync(["members", .. arguments]), cluster);

    [Fact]
    [Trait("Category", "Long")]
    public async Task Add_OfANodeThatIsNotRunning_ReportsTheNodeAsUnreachable()
    {
        // The driver keeps trying to reach a new node for five seconds, in case the node is still starting. Run both
        // commands at once to save time.
        var runs = await Task.WhenAll(
            cluster.RunAsync("members", "add", "4", "127.0.0.1:1"), cluster.RunAsync("members", "add", "4", "127.0.0.1:1", "--dry-run"));

        foreach (var run in runs)
        {
            run.ExitCode.Should().Be((int)ExitCode.Refused, "the driver answered, and only the new node is unreachable");
            run.Errors.Should().Contain("nothing answers at 127.0.0.1:1");
        }

        runs[0].Errors.Should().Contain("start node 4 there");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Add_ToASingleNodeThatHasWrittenNothingSinceItsRestart_Succeeds()
    {
        await using var ownCluster = await ProcessCluster.StartAsync(1);
        await ownCluster.Nodes[0].KillAsync();
        ownCluster.Nodes[0].Start();
        await ownCluster.WaitUntilReadyAsync();
        await using var secondNode = ownCluster.CreateSecondAndThirdNodes()[0];
        await secondNode.StartAndWaitUntilRespondingAsync();

        var run = await RunUntilSuccessAsync("members", "add", "2", secondNode.Addresses.Raft, "--address", ownCluster.Nodes[0].Addresses.Grpc);

        run.ExitCode.Should().Be(0, run.ToString());
        run.Output.Should().Contain("is a member");
        await secondNode.WaitUntilReadyAsync();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Replace_OfASingleNode_MakesTheNewNodeLeader()
    {
        await using var ownCluster = await ProcessCluster.StartAsync(1);
        await using var secondNode = ownCluster.CreateSecondAndThirdNodes()[0];
        await secondNode.StartAndWaitUntilRespondingAsync();
        string[] replaceCommand = ["members", "replace", "1", "2", secondNode.Addresses.Raft, "--address", ownCluster.Nodes[0].Addresses.Grpc];

        var dryRun = await RunUntilSuccessAsync([.. replaceCommand, "--dry-run"]);
        var replaced = await RunUntilSuccessAsync([.. replaceCommand, "--yes"]);
        var remainingMembers = await InProcessCli.RunAsync("members", "--address", secondNode.Addresses.Grpc, "--output", "json");

        dryRun.ExitCode.Should().Be(0, dryRun.ToString());
        dryRun.Output.Should().Contain("node 2").And.Contain("would be a member").And.Contain("node 1 is the leader: it would transfer leadership");
        replaced.ExitCode.Should().Be(0, "the CLI is given only the old node's address, and that node forwards its calls to the new leader: {0}", replaced);
        using var nodes = JsonDocument.Parse(remainingMembers.Output);
        nodes.RootElement.GetProperty("nodes").EnumerateArray().Where(node => node.GetProperty("member").GetBoolean())
            .Select(node => node.GetProperty("nodeId").GetInt32()).Should().Equal(2);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Remove_OfAFollower_EndsItsSeriesAndHidesItsRow()
    {
        await using var ownCluster = await ProcessCluster.StartAsync(1);
        var leader = ownCluster.Nodes[0];
        var followers = ownCluster.CreateSecondAndThirdNodes();
        await using var second = followers[0];
        await using var third = followers[1];
        await Task.WhenAll(second.StartAndWaitUntilRespondingAsync(), third.StartAndWaitUntilRespondingAsync());
        await RunUntilSuccessAsync("members", "add", "2", second.Addresses.Raft, "-a", leader.Addresses.Grpc);
        await RunUntilSuccessAsync("members", "add", "3", third.Addresses.Raft, "-a", leader.Addresses.Grpc);

        // Only a node that has recorded its addresses in the state stays there as a former member.
        await Eventually.ResultAsync(
            () => ListAsync(), text => text.Contains(third.Addresses.Grpc, StringComparison.Ordinal));
        var before = await GetPeerSeriesAsync();

        await RunUntilSuccessAsync("members", "remove", "3", "--yes", "-a", leader.Addresses.Grpc);

        await Eventually.ResultAsync(
            () => ListAsync(), text => !text.Contains(third.Addresses.Raft, StringComparison.Ordinal));
        (await ListAsync("--all")).Should().Contain(third.Addresses.Raft).And.Contain("is not a member");
        (await ListAsync("-o", "json")).Should().Contain(third.Addresses.Raft);
        before.Should().ContainMatch("vectron_pd_peer_append_duration_seconds_count*peer=\"3\"*")
            .And.ContainMatch("vectron_pd_peer_failures_total*peer=\"3\"*");

        // The histogram of append times keeps a former peer's series until the node restarts.
        var lasting = before.Where(series => series.Contains("peer=\"2\"", StringComparison.Ordinal)
            || series.StartsWith("vectron_pd_peer_append_duration_seconds", StringComparison.Ordinal));
        await Eventually.ResultAsync(GetPeerSeriesAsync, series => series.Order().SequenceEqual(lasting.Order()));

        async Task<string> ListAsync(params string[] options) =>
            (await RunUntilSuccessAsync(["members", "-a", leader.Addresses.Grpc, .. options])).Output;

        // No scrape may have a series twice, not even the first one after the removal.
        async Task<string[]> GetPeerSeriesAsync()
        {
            using var http = new HttpClient();
            var text = await http.GetStringAsync(new Uri($"http://{leader.Addresses.Http}/metrics"));
            string[] series = [.. text.Split('\n')
                .Where(line => line.Contains("peer=\"", StringComparison.Ordinal))
                .Select(line => line[..line.LastIndexOf('}')])];
            series.Should().OnlyHaveUniqueItems();
            return series;
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Replace_InterruptedAfterTheNewNodeWasAdded_CanBeRunAgain()
    {
        await using var ownCluster = await ProcessCluster.StartAsync(1);
        await using var secondNode = ownCluster.CreateSecondAndThirdNodes()[0];
        await secondNode.StartAndWaitUntilRespondingAsync();
        var address = ownCluster.Nodes[0].Addresses.Grpc;
        _ = await RunUntilSuccessAsync("members", "add", "2", secondNode.Addresses.Raft, "--address", address);

        var wrongAddressRun = await InProcessCli.RunAsync("members", "replace", "1", "2", "127.0.0.1:1", "--yes", "--address", address);
        var replaced = await RunUntilSuccessAsync("members", "replace", "1", "2", secondNode.Addresses.Raft, "--yes", "--address", address);

        wrongAddressRun.ExitCode.Should().Be((int)ExitCode.WrongUsage, "node 2 is already a member with a different address");
        replaced.Output.Should().Contain("node 1").And.Contain("no longer a member");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Replace_OfADeadNode_MakesTheNewNodeAVotingMember()
    {
        await using var ownCluster = await ProcessCluster.StartAsync(3);
        var addresses = string.Join(',', ownCluster.Nodes.Select(node => node.Addresses.Grpc));
        await ownCluster.EnrollWorkerAsync();
        var leader = await ownCluster.GetLeaderAsync();
        var deadNode = ownCluster.Nodes.First(node => node != leader);
        await deadNode.KillAsync();
        await using var newNode = ownCluster.CreateJoiningNode(4, [.. ownCluster.Nodes.Where(node => node != deadNode)]);
        newNode.Start();

        var replaced = await RunUntilSuccessAsync("members", "replace", $"{deadNode.NodeId}", "4", newNode.Addresses.Raft, "--yes", "--address", addresses);
        await newNode.WaitUntilReadyAsync();

        replaced.Output.Should().Contain("node 4").And.Contain("is a member").And.Contain($"node {deadNode.NodeId}").And.Contain("no longer a member");
        var survivingNode = ownCluster.Nodes.First(node => node != deadNode && node.IsRunning);
        await survivingNode.KillAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await ownCluster.EnrollWorkerAsync(newNode);
                return true;
            },
            () => $"the new node and one old node should form a majority; the new node printed:\n{newNode.Output}");
    }

    // Retries, because a new node may be too busy to answer in time.
    private static Task<CliRun> RunUntilSuccessAsync(params string[] arguments) =>
        Eventually.ResultAsync(() => InProcessCli.RunAsync(arguments), run => run.ExitCode == 0);
}
