using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>Three workers hold "docs".</summary>
public sealed class PoolsCommandTests
{
    private static readonly string[] Addresses = ["w4.test:9191", "w5.test:9191", "W6.test:9191"];

    [Fact]
    public async Task Add_BeforeTheFirstStart_CanRunTwice_AndNamesTheMissingMembers()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        var dryRun = await fixture.RunAsync(["pools", "add", "large", .. Addresses, "--dry-run"]);
        fixture.Replication.Current.PoolMembers.Should().BeEmpty();
        var first = await fixture.RunAsync(["pools", "add", "large", .. Addresses, "--wait"]);
        var second = await fixture.RunAsync(["pools", "add", "large", .. Addresses]);
        await RegisterAsync(fixture, 6);

        dryRun.Output.Should().Contain("w4.test:9191, where no worker is registered, would go from pool 'default'");
        first.ExitCode.Should().Be(0, first.Errors);
        second.Output.Should().Contain("3 workers are already in pool 'large'");
        const string Missing = "no worker for replicas is registered at w4.test:9191, w5.test:9191\n";
        (await fixture.RunAsync("pools")).Output.Should().Contain(Missing).And.MatchRegex(@"large +4 +0 ");
        (await fixture.RunAsync("doctor")).Output.Should().Contain("w4.test:9191, w5.test:9191");
        (await fixture.RunAsync("workers")).Output.Should().MatchRegex(@"w6.test:9190 +large");

        (await fixture.RunAsync(["pools", "remove", .. Addresses, "--wait"])).ExitCode.Should().Be(0);
        (await fixture.RunAsync("pools")).Output.Should().NotContain("large");
    }

    [Theory]
    [InlineData("pools add large 1", ExitCode.Refused, "collection 'docs' needs 3 replicas")]
    [InlineData("pools add large 9", ExitCode.NotFound, "'9' not found")]
    [InlineData("placement set docs --pool lrage --force", ExitCode.Refused, "there is no pool 'lrage'")]
    [InlineData("collections create more --dimension 4 --pool lrage", ExitCode.Refused, "there is no pool 'lrage'")]
    [InlineData("placement set docs --pool ", ExitCode.WrongUsage, "--pool needs a name")]
    internal async Task Refusal_NamesTheCause(string line, ExitCode code, string cause)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        var run = await fixture.RunAsync(line.Split(' '));

        run.Errors.Should().Contain(cause);
        run.ExitCode.Should().Be((int)code);
    }

    [Fact]
    public async Task Pool_OfACollection_IsKeptByOtherChanges_AndFormat13SaysThatItDropsIt()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync(["pools", "add", "large", .. Addresses]);

        var run = await fixture.RunAsync("placement", "set", "docs", "--pool", "large", "--force");
        await fixture.RunAsync("placement", "set", "docs", "--avoid-zone", "z", "--force");

        run.Output.Should().Contain("pool: default -> large");
        (await fixture.RunAsync("collections", "show", "docs")).Output.Should().MatchRegex("pool +large");
        using var channel = GrpcChannel.ForAddress($"http://{fixture.Address}");
        using var backup = new BackupService.BackupServiceClient(channel).TakeBackup(new() { MaxVersion = 13 });
        var parts = await backup.ResponseStream.ReadAllAsync().ToListAsync();
        parts[0].Description.Omissions.Should().ContainMatch("the pools*");
        string.Concat(parts.Select(part => part.Data.ToStringUtf8())).Should().NotContain("\"pool");
    }

    private static async Task RegisterAsync(LiveWorkersFixture fixture, int number)
    {
        var registration = new RegisterWorker(
            $"w{number}.test:9190", $"w{number}.test:9191", [], new(0, 0, 0), new("", "", ""), DataIncarnation: "");
        await fixture.Replication.ProposeAsync(registration, null, null, DateTime.MaxValue, CancellationToken.None);
    }
}
