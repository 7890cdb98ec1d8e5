namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>Every fenced block of the manual is used by a <see cref="Session"/>, or is listed here with the reason why not.</summary>
public sealed class CodeBlockTests
{
    private static readonly Dictionary<string, (string Page, string Text)[]> BlocksWithoutSession = new()
    {
        ["needs Docker; .ci/compose starts and upgrades this cluster"] =
        [
            ("README.md", "docker compose --profile demo up"),
            ("try-it.md", "docker compose --profile demo up"),
            ("nodes.md", "docker compose build"),
        ],
        ["needs Docker; is run by .ci/restore-twice.sh"] =
        [
            ("containers.md", "docker compose stop"),
            ("containers.md", "list_backups"),
            ("containers.md", "docker volume rm"),
            ("containers.md", "healthcheck"),
            ("containers.md", "pd verify"),
            ("containers.md", "--no-deps cli"),
            ("installation.md", "docker run"),
            ("secure-cluster.md", "scrape_configs"),
        ],
        ["needs a registry, three hosts or Kubernetes"] =
        [
            ("try-it.md", "mkdir tls/proxy"),
            ("containers.md", "vectron-pd-$name"),
            ("containers.md", "--proxy-cert /tls/proxy.pem"),
            ("containers.md", "docker push"),
            ("containers.md", "localhost:8001/readyz"),
            ("containers.md", "cli.yml"),
            ("README.md", "kubectl apply"),
            ("containers.md", "/eviction"),
            ("containers.md", "spec.nodeName"),
            ("containers.md", "initContainers"),
            ("containers.md", "scrape_configs"),
            ("containers.md", "rescue.yml"),
            ("containers.md", "kubectl delete pvc"),
        ],
        ["needs Vectron's own programs"] =
        [
            ("try-it.md", "bin/worker"),
            ("try-it.md", "bin/apigateway"),
            ("try-it.md", "/v1/collections"),
            ("worker-changes.md", "PlacementDriver.WorkerCheck"),
        ],
        ["is run by .ci/packages"] =
            [("dotnet.md", "dotnet add"), ("dotnet.md", "nuget.config"), ("installation.md", "dotnet tool install")],
        ["needs root and systemd"] =
        [
            ("installation.md", "sudo tar"),
            ("nodes.md", "sudo systemctl stop"),
        ],
        ["builds, packs or tests the repository, as .ci/run does"] =
        [
            ("README.md", "tests/run"),
            ("changing-decisions.md", "--filter GoldenFileTests"),
            ("CONTRIBUTING.md", "dotnet format"),
            ("CONTRIBUTING.md", ".ci/native"),
            ("installation.md", ".ci/archive"),
        ],
        ["is run by ScheduledBackupTests, with TLS"] =
            [("backups.md", "backup list ."), ("backups.md", "freeze leave --yes")],
        ["needs workers at its addresses; PoolsCommandTests and WaitTests run its commands"] =
            [("pools.md", "pools add")],
        ["is run by IdleShardLoopTests"] = [("scheduling.md", "no-such-vector")],
        ["is a diagram or a pattern"] =
        [
            ("architecture.md", "one of them leads"),
            ("how-it-works.md", "flowchart"),
            ("access.md", "CLUSTER_ID/ROLE/NAME"),
        ],
    };

    [Fact]
    public void EveryBlock_IsRunOrHasAReason()
    {
        var run = Session.Names.SelectMany(name => new Session(name).Blocks).ToArray();
        var notRun = BlocksWithoutSession.Values.SelectMany(blocks => blocks).Select(block => CodeBlock.Find(block.Page, block.Text)).ToArray();

        // Excerpts of C# are neither commands nor output.
        string.Join('\n', CodeBlock.All.Where(block => block.Language != "csharp").Except(run).Except(notRun))
            .Should().BeEmpty("each block needs a step in Manual/Sessions, or a reason in this class");
        notRun.Intersect(run).Should().BeEmpty("a block that is run needs no reason");
    }

    [Theory]
    [InlineData("a  b\n──\nc", "a b\n────\nc\n", false, true)]
    [InlineData("a\n...\nd", "a\nb\nc\nd", false, true)]
    [InlineData("a\n...\nb", "a\nb", false, true)]
    [InlineData("a", "a\nb", false, false)]
    [InlineData("b", "a\nb", false, false)]
    [InlineData("changed, revision 19", "changed, revision 4", false, true)]
    [InlineData("10 moves", "12 moves", false, false)]
    [InlineData("10 moves on 1, 2 and 3", "12 moves on 4 and 5", true, true)]
    [InlineData("10 moves", "10 drains", true, false)]
    [InlineData("feature level 2", "feature level 4", true, false)]
    public void PrintedOutput_MatchesOnlyWhatMayVary(string shown, string real, bool countsVary, bool matches) =>
        PrintedOutput.Matches(shown, real, countsVary).Should().Be(matches);
}
