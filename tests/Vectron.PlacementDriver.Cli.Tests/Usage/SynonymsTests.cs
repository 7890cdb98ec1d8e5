using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

public sealed class SynonymsTests
{
    [Theory]
    [InlineData("members list", "members")]
    [InlineData("member ls -w json", "members -w json")]
    [InlineData("nodes", "members")]
    [InlineData("get nodes", "members")]
    [InlineData("node rm 3 --yes", "members remove 3 --yes")]
    [InlineData("collections list", "collections")]
    [InlineData("collection create list --dimension 4", "collections create list --dimension 4")]
    [InlineData("delete collection nodes", "collections delete nodes")]
    [InlineData("workers drain 1", "worker drain 1")]
    [InlineData("workers disk-lost help", "worker disk-lost help")]
    [InlineData("uncordon worker-1", "worker undrain worker-1")]
    [InlineData("worker list --wide", "workers --wide")]
    [InlineData("shard ls docs", "shards docs")]
    [InlineData("describe shard 3", "explain 3")]
    [InlineData("show collection docs", "collections show docs")]
    [InlineData("describe collection docs_2", "shards docs_2")]
    [InlineData("collections get list", "shards list")]
    [InlineData("describe worker w1:9090", "shards --worker w1:9090")]
    [InlineData("drain node 1 --yes", "worker drain 1 --yes")]
    [InlineData("get workers -o wide", "workers --wide")]
    [InlineData("workers -o wide", "workers --wide")]
    [InlineData("get all", "status")]
    [InlineData("member list --write-out=json", "members --write-out=json")]
    [InlineData("move cancel 3", "moves cancel 3")]
    [InlineData("settings list", "settings get")]
    [InlineData("placement get docs", "placement show docs")]
    [InlineData("move-leader 3", "leader transfer 3")]
    [InlineData("snapshot save today.jsonl", "backup today.jsonl")]
    [InlineData("snapshot status today.jsonl", "backup check today.jsonl")]
    [InlineData("backups ls /backups", "backup list /backups")]
    [InlineData("help workers drain", "worker drain --help")]
    [InlineData("version -a pd1:6001", "--version")]
    [InlineData("-a nodes member --timeout=5s list", "members -a nodes --timeout=5s")]
    public void Translate_AFamiliarLine_GivesAValidCommand(string typed, string expected)
    {
        var translated = Synonyms.Translate(typed.Split(' '))!;

        string.Join(' ', translated).Should().Be(expected);
        CommandTree.Parse(CommandTree.Build(), translated).Errors.Should().BeEmpty();
    }

    [Theory]
    [InlineData("backup ls")]
    [InlineData("backup status")]
    [InlineData("backup restore")]
    public async Task Run_AValidLineThatLooksLikeASynonym_KeepsItsMeaning(string line)
    {
        var run = await InProcessCli.RunAsync([.. line.Split(' '), "--help"]);

        run.Output.Should().Contain("Saves the whole state to a file");
    }
}
