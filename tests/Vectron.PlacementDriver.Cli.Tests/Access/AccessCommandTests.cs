using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Cli.Commands.Access;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Access;

/// <summary>Tests <c>access</c>, and which of the command line's credentials a revocation covers.</summary>
public sealed class AccessCommandTests : IAsyncLifetime, IAsyncDisposable
{
    private const string Anna = "operator-anna.pem";

    private readonly SecureCli cli = new();
    private readonly InMemoryReplicationHost replication = new(TimeProvider.System);

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => cli.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Theory]
    [InlineData("table", "")]
    [InlineData("json", "-json")]
    [Trait("Category", "Long")]
    public async Task Commands_MatchTheirGoldenFiles(string format, string suffix)
    {
        await StartAsync();
        foreach (var role in new[] { "viewer", "scrubber", "backup", "tenant-admin" })
        {
            Check($"certs-create-{role}{suffix}", await cli.Certs.RunAsync($"create-{role} eve -o {format}"));
        }

        Check($"access-create-token{suffix}", await cli.CreateTokenAsync("tenant-admin", "ci", "-o", format));
        await cli.ShouldExitAsync(ExitCode.Done, "viewer-eve.pem", "leader");
        Check("access-revoke-dry-run", await cli.RunAsync(Anna, "access revoke eve --dry-run"));
        await cli.ShouldExitAsync(ExitCode.Done, "viewer-eve.pem", "leader");
        Check($"access-revoke{suffix}", await cli.RunAsync(Anna, $"access revoke eve -o {format}"));
        Check($"access-revocations{suffix}", await cli.RunAsync("viewer-tom.token", $"access revocations -o {format}"));
        var callers = await cli.RunAsync(Anna, $"access callers tom -o {format}");
        var id = (await File.ReadAllLinesAsync(cli.Certs["tokens"]))[0].Split(' ')[2][..16];
        callers = callers with { Output = callers.Output.Replace(id, "<start of hash>", StringComparison.Ordinal) };
        Check($"access-callers{suffix}", callers);
        Check("access-admit-dry-run", await cli.RunAsync(Anna, "access admit eve --dry-run"));
        Check($"access-admit{suffix}", await cli.RunAsync(Anna, $"access admit eve -o {format}"));

        void Check(string name, CliRun run) => GoldenOutput.ShouldEqual(
            name,
            run with { Output = run.Output.Replace(cli.Certs.FullName, "tls", StringComparison.Ordinal) },
            cluster: null);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Revoke_CoversEveryCredentialUntilTheAdmission_AndNoneMadeRightAfterThat()
    {
        await StartAsync();
        await cli.Certs.PrepareAsync("create-operator tom");
        File.Copy(cli.Certs["operator-tom.pem"], cli.Certs["before-renewal"]);
        await cli.ShouldExitAsync(ExitCode.Done, "before-renewal", "leader");

        await cli.ShouldExitAsync(ExitCode.Done, Anna, "access revoke tom");
        await cli.Certs.PrepareAsync("renew " + cli.Certs["operator-tom.pem"]);
        File.Copy(cli.Certs["operator-tom.pem"], cli.Certs["after-renewal"]);
        await cli.ShouldExitAsync(ExitCode.Forbidden, "after-renewal", "leader");
        await cli.ShouldExitAsync(ExitCode.Done, Anna, "access admit tom");
        await cli.Certs.PrepareAsync("create-operator tom --overwrite");
        await cli.CreateTokenAsync("operator", "tom");

        await cli.ShouldExitAsync(ExitCode.Done, "operator-tom.pem", "leader");
        await Eventually.ResultAsync(() => cli.RunAsync("operator-tom.token", "leader"), run => run.ExitCode == 0);
        foreach (var file in new[] { "before-renewal", "after-renewal", "viewer-tom.token" })
        {
            (await cli.ShouldExitAsync(ExitCode.Forbidden, file, "leader")).Errors.Should().Contain("was revoked");
        }

        (await cli.RunAsync(Anna, "history")).Output.Should().Match("*operator/anna*tokens of tom were revoked*");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Renew_ARevokedCertificateWhoseKeyStays_LeavesItRevoked()
    {
        await StartAsync();
        using var authority = Authority.Load(cli.Certs["ca.pem"], cli.Certs["ca.key"], TimeProvider.System);
        using var key = CertificateRequests.CreateKey();
        var holder = CertificateHolder.ForClient(clusterId: 1, "operator", "eve");
        var path = cli.Certs["eve.crt"];
        await File.WriteAllTextAsync(path, authority.Issue(holder, new PublicKey(key), TimeSpan.FromDays(30)));
        await cli.ShouldExitAsync(ExitCode.Done, Anna, "access revoke eve --force");
        await cli.ShouldExitAsync(ExitCode.Done, Anna, "access admit eve");

        await cli.Certs.PrepareAsync($"renew {path}");

        await File.AppendAllTextAsync(path, key.ExportPkcs8PrivateKeyPem());
        (await cli.ShouldExitAsync(ExitCode.Forbidden, "eve.crt", "leader")).Errors.Should().Contain("was revoked");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Revoke_TheOwnNameOrAnUnknownOne_IsRefused()
    {
        await StartAsync();

        await cli.ShouldExitAsync(ExitCode.Refused, Anna, "access revoke anna --force");
        await cli.ShouldExitAsync(ExitCode.NotFound, Anna, "access revoke Tom --yes");
        replication.Current.Revocations.Should().BeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Revoke_ANameThatOnlyASilentNodeMayKnow_WorksWithAWarning()
    {
        await StartAsync();
        replication.CallerSources.Add(_ => new() { SilentNodeIds = { 2 } });

        var run = await cli.ShouldExitAsync(ExitCode.Done, Anna, "access revoke bob");

        run.Errors.Should().Contain("node 2 did not answer");
        run.Output.Should().Contain("matches no credential");
    }

    [Theory]
    [InlineData("1")]
    [InlineData("w1.test")]
    [InlineData("worker/w1.test:9090")]
    [Trait("Category", "Long")]
    public async Task Revoke_ARunningWorkerByAnotherName_AsksFirst(string name)
    {
        await StartAsync();
        Register("w1.test");

        await cli.ShouldExitAsync(ExitCode.NotConfirmed, Anna, $"access revoke {name}");
        replication.Current.Revocations.Should().BeNull();
        var run = await cli.ShouldExitAsync(ExitCode.Done, Anna, $"access revoke {name} --yes");

        run.Output.Should().Contain("Matched: worker/w1.test:9191");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Worker_WithItsOwnCertificate_CanTakeOnlyItselfOutOfService()
    {
        const string Own = "worker-w1.test_9191.pem";
        await StartAsync();
        await cli.Certs.PrepareAsync("create-worker w1.test:9191");
        Register("w1.test");
        Register("w2.test");

        await cli.ShouldExitAsync(ExitCode.Done, Own, "worker maintenance w1.test 1h --wait --route-ttl 1s");
        await cli.ShouldExitAsync(ExitCode.Done, Own, "worker maintenance 1 0 --wait");
        await cli.ShouldExitAsync(ExitCode.Done, Own, "worker drain 1 --dry-run");
        await cli.ShouldExitAsync(ExitCode.Done, Own, "worker drain 1 --wait");

        (await cli.ShouldExitAsync(ExitCode.Forbidden, Own, "worker drain 2")).Errors
            .Should().Contain("needs the role operator");
        await cli.Certs.PrepareAsync("create-gateway edge");
        (await cli.ShouldExitAsync(ExitCode.Forbidden, "gateway-edge.pem", "worker drain 2")).Errors
            .Should().Contain("The whole command needs the role operator");
        await cli.ShouldExitAsync(ExitCode.Forbidden, Own, "worker undrain 1");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Backup_ByTheRoleBackup_HasTheRevocations_AndNoViewerMayTakeIt()
    {
        await StartAsync();
        await cli.Certs.PrepareAsync("create-backup job");
        await cli.ShouldExitAsync(ExitCode.Done, Anna, "access revoke eve --force");
        var line = $"backup {cli.Certs["state.jsonl"]}";

        (await cli.ShouldExitAsync(ExitCode.Forbidden, "viewer-tom.token", line)).Errors
            .Should().Contain("the role backup or operator");
        await cli.ShouldExitAsync(ExitCode.Done, "backup-job.pem", line);

        (await File.ReadAllTextAsync(cli.Certs["state.jsonl"])).Should().Contain("\"eve\"");
        await cli.ShouldExitAsync(ExitCode.Done, Anna, $"restore {cli.Certs["state.jsonl"]} --dry-run");
    }

    [Theory]
    [InlineData("revoke")]
    [InlineData("admit")]
    [InlineData("callers")]
    public async Task Token_InPlaceOfAName_IsNeitherSentNorRepeated(string command)
    {
        var token = Platform.Certificates.IssueTime.CreateToken(issuedUnixMs: 1);

        // Nothing listens there, so a call would end with another code.
        var run = await InProcessCli.RunAsync("access", command, token, "--address", "127.0.0.1:1");

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        $"{run.Output} {run.Errors}".Should().Contain("is a token").And.NotContain(token);
    }

    [Fact]
    public async Task IssueWait_EndsInTheNextWholeSecond_OrWarnsOfAClockFarBehind()
    {
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(1_200));
        var wait = IssueWait.RunAsync(issuedUpToUnixMs: 1_100, time, CancellationToken.None);

        time.Advance(TimeSpan.FromMilliseconds(799));
        wait.IsCompleted.Should().BeFalse();
        time.Advance(TimeSpan.FromMilliseconds(100));

        (await wait).Should().BeEmpty();
        (await IssueWait.RunAsync(issuedUpToUnixMs: 600_000, time, CancellationToken.None))
            .Should().ContainMatch("*clock is behind*");
    }

    [Fact]
    public async Task CreateToken_WithKeepOld_ListsBothTokens()
    {
        await cli.CreateTokenAsync("viewer", "tom");
        var oldLines = await File.ReadAllLinesAsync(cli.Certs["tokens"]);

        (await cli.CreateTokenAsync("viewer", "tom", "--keep-old")).ExitCode.Should().Be(0);

        (await File.ReadAllLinesAsync(cli.Certs["tokens"])).Should().HaveCount(2).And.StartWith(oldLines);
    }

    [Fact]
    public async Task CreateToken_WhileAnotherIsBeingMade_IsRefusedAndWritesNothing()
    {
        await using (File.Open(cli.Certs["tokens.lock"], FileMode.Create, FileAccess.Write, FileShare.None))
        {
            (await cli.CreateTokenAsync("viewer", "tom")).ExitCode.Should().Be((int)ExitCode.Refused);
            File.Exists(cli.Certs["viewer-tom.token"]).Should().BeFalse();
        }

        (await cli.CreateTokenAsync("viewer", "tom")).ExitCode.Should().Be(0);
        File.Exists(cli.Certs["tokens.lock"]).Should().BeFalse();
    }

    [Fact]
    public async Task CreateToken_WithOverwrite_ReplacesOnlyTheLinesOfItsHolder()
    {
        string[] kept = ["# Zoë's list", $"operator tom {new string('a', 64)}"];
        await File.WriteAllTextAsync(cli.Certs["tokens"], string.Join('\n', kept));
        var first = await cli.CreateTokenAsync("viewer", "tom");
        var oldLines = await File.ReadAllLinesAsync(cli.Certs["tokens"]);
        var oldToken = (await File.ReadAllTextAsync(cli.Certs["viewer-tom.token"])).Trim();

        (await cli.CreateTokenAsync("viewer", "tom")).ExitCode.Should().Be((int)ExitCode.Refused);
        (await cli.CreateTokenAsync("viewer", "tom", "--overwrite")).ExitCode.Should().Be(0);

        var lines = await File.ReadAllLinesAsync(cli.Certs["tokens"]);
        lines.Should().HaveCount(3).And.StartWith(kept).And.NotContain(oldLines[2]);
        $"{first} {string.Concat(oldLines)}".Should().NotContain(oldToken);
        if (!OperatingSystem.IsWindows())
        {
            File.GetUnixFileMode(cli.Certs["viewer-tom.token"])
                .Should().Be(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    [Theory]
    [InlineData("peer", "1", "the role 'peer' must be worker, gateway, viewer, scrubber, backup, tenant-admin or")]
    [InlineData("viewer", "tom smith", "ASCII letters")]
    [InlineData("viewer", "../tom", "ASCII letters")]
    [InlineData("worker", "w1", "must be host:port")]
    public async Task CreateToken_ThatANodeWouldRefuse_WritesNothing(string role, string name, string reason)
    {
        var run = await cli.CreateTokenAsync(role, name);

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        run.Errors.Should().Contain(reason);
        Directory.GetFiles(cli.Certs.FullName).Should().BeEmpty();
    }

    private Task StartAsync() => cli.StartAsync(replication, TimeProvider.System);

    private void Register(string host) => replication.Apply(
        new RegisterWorker($"{host}:9090", $"{host}:9191", [], new(0, 0, 0), new("", "", ""), DataIncarnation: ""));
}
