using System.Net;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.States;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests whom a node refuses after a revocation, and what it ends. Every token has the same name.</summary>
public sealed class RevocationTests : IAsyncLifetime
{
    private const string TokenName = "tokened";

    private readonly SecureServer server = new();

    public Task InitializeAsync() => server.InitializeAsync();

    public Task DisposeAsync() => server.DisposeAsync();

    [Theory]
    [InlineData(TokenName, "operator token", "viewer token", "operator")]
    [InlineData("anna", "operator", "viewer", "operator token")]
    public async Task Revoke_AName_RefusesItInEveryRoleOnBothPorts(string name, string first, string second, string by)
    {
        await Connect(by).RevokeNameAsync(new() { Name = name, Force = true });

        foreach (var caller in new[] { first, second })
        {
            var status = await ListCollectionsAsync(caller);
            status.StatusCode.Should().Be(StatusCode.Unauthenticated);
            status.Detail.Should().Contain($"/{name} was revoked at ");
            using var http = server.CreateHttpClient(caller);
            using var response = await http.GetAsync(new Uri(server.Server.Http, "/metrics"));
            response.StatusCode.Should().Be(HttpStatusCode.Unauthorized);
        }

        (await ListCollectionsAsync("gateway")).StatusCode.Should().Be(StatusCode.OK);
    }

    [Fact]
    public async Task Revoke_ANameInOneRole_SparesItsOtherRoles()
    {
        await RevokeAsync("viewer/anna");

        (await ListCollectionsAsync("viewer")).StatusCode.Should().Be(StatusCode.Unauthenticated);
        (await ListCollectionsAsync("scrubber")).StatusCode.Should().Be(StatusCode.OK);
    }

    [Theory]
    [InlineData("anna", StatusCode.FailedPrecondition, "lock yourself out")]
    [InlineData("operator/anna", StatusCode.FailedPrecondition, "lock yourself out")]
    [InlineData("peer/2", StatusCode.InvalidArgument, "A node cannot be revoked")]
    [InlineData("admin/tom", StatusCode.InvalidArgument, "must be NAME or ROLE/NAME")]
    [InlineData("tom smith", StatusCode.InvalidArgument, "must be NAME or ROLE/NAME")]
    [InlineData("", StatusCode.InvalidArgument, "must be NAME or ROLE/NAME")]
    public async Task Revoke_TheOwnNameOrAnImpossibleOne_IsRefused(string name, StatusCode code, string reason)
    {
        var failure = await Assert.ThrowsAsync<RpcException>(() => RevokeAsync(name));

        failure.StatusCode.Should().Be(code);
        failure.Status.Detail.Should().Contain(reason);
        server.Replication.Current.Revocations.Should().BeNull();
    }

    [Theory]
    [InlineData("vpd1_1800000000000_0123456789abcdef0123456789abcdef", "")]
    [InlineData("token-of-the-viewer-0123456789abcdef", "")]
    [InlineData("token-of-the-viewer-0123456789abcdef", "viewer/")]
    [InlineData("token-of-the-viewer-0123456789abcdef", "Authorization: Bearer ")]
    [InlineData("token-of-the-viewer-0123456789abcdef,", "tom:")]
    public async Task Revoke_AToken_IsRefusedEvenWithForce_AndNeitherRepeatedNorLogged(string token, string prefix)
    {
        var failure = await Assert.ThrowsAsync<RpcException>(() => RevokeAsync(prefix + token));

        failure.StatusCode.Should().Be(StatusCode.InvalidArgument);
        failure.Status.Detail.Should().Contain("is a token").And.NotContain(token);
        server.Replication.Current.Revocations.Should().BeNull();
        var detector = server.Server.Services.GetRequiredService<TokenDetector>();
        $"{detector.Redact(new Admin.RevokeNameRequest { Name = prefix + token })}".Should().NotContain(token);
    }

    [Fact]
    public async Task Revoke_WithoutForce_NeedsAKnownName_AndSaysWhatItMatched()
    {
        server.Replication.CallerSources.Add(_ => new() { SilentNodeIds = { 2 } });
        var unknown = await Assert.ThrowsAsync<RpcException>(() => RevokeAsync("edge", force: false));
        unknown.StatusCode.Should().Be(StatusCode.NotFound);
        unknown.Status.Detail.Should().ContainAll("no answer from node 2", "access callers", "--force");

        await ListCollectionsAsync("gateway");

        (await RevokeAsync("edge", force: false)).Matches.Should().Equal("gateway/edge");
        (await RevokeAsync($"viewer/{TokenName}", force: false)).Matches.Should().Equal($"viewer/{TokenName}");
    }

    [Fact]
    public async Task Admit_NamesTheEntriesThatStillCoverTheName()
    {
        foreach (var name in new[] { "tom", "viewer/tom", "viewer/atom" })
        {
            await RevokeAsync(name);
        }

        (await Connect("operator").AdmitNameAsync(new() { Name = "tom" })).StillRevoked.Should().Equal("viewer/tom");
        (await Connect("operator").AdmitNameAsync(new() { Name = "viewer/tom" })).StillRevoked.Should().BeEmpty();
    }

    [Fact]
    public async Task Callers_TellAUsedTokenFromAnUnusedOne_AndTakeTheLastUseOnAnyNode()
    {
        await ListCollectionsAsync("gateway token");
        var listed = (await Connect("operator").ListCallersAsync(new() { Name = TokenName })).Credentials;
        listed.Where(each => each.LastUsedUnixMs > 0).Select(each => each.Role).Should().Equal("gateway");
        var elsewhere = new Admin.CallerCredential(listed[0]) { LastUsedUnixMs = 5 };
        server.Replication.CallerSources.Add(_ => new() { Credentials = { elsewhere } });

        var first = await Connect("operator").ListCallersAsync(new() { Name = TokenName, Limit = 1 });

        first.Credentials.Should().Equal(elsewhere);
        first.More.Should().BeTrue();
    }

    [Fact]
    public async Task Token_ThatLeavesTheList_EndsOnlyItsOwnWatch()
    {
        using var withdrawn = Watch("viewer token");
        using var other = Watch("gateway token");
        await withdrawn.ResponseStream.MoveNext();
        await other.ResponseStream.MoveNext();
        var file = server.Server.Services.GetRequiredService<PlacementDriverOptions>().AuthTokensFile!;

        await File.WriteAllLinesAsync($"{file}.new", File.ReadLines(file).Where(line => line[0] != 'v'));
        File.Move($"{file}.new", file, overwrite: true);

        await Assert.ThrowsAsync<RpcException>(() => ReadToEndAsync(withdrawn.ResponseStream));
        (await other.ResponseStream.MoveNext()).Should().BeTrue();

        AsyncServerStreamingCall<Admin.WatchResponse> Watch(string caller) =>
            new Admin.WatchService.WatchServiceClient(server.GetChannel(caller, server.Server.Grpc))
                .Watch(new() { ProgressIntervalMs = 100 });
    }

    [Theory]
    [InlineData(12)]
    [InlineData(13)]
    public async Task EmptyCluster_RefusesTheFirstChangeOfANameThatAnOldBackupRevokes(int format)
    {
        var folder = Path.GetDirectoryName(server.Authority.CertificatePath)!;
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        WriteBackup("older.jsonl", number: 1, clockUnixMs: 1, TokenName);
        WriteBackup("newest.jsonl", number: 1, clockUnixMs: 2, "anna");
        WriteBackup("damaged.jsonl", number: 1, clockUnixMs: 3, "anna");
        var damaged = Path.Combine(folder, "damaged.jsonl");
        var text = await File.ReadAllTextAsync(damaged);
        await File.WriteAllTextAsync(damaged, text.Replace("anna", "anne", StringComparison.Ordinal));
        WriteBackup("other.jsonl", number: 2, clockUnixMs: 3, TokenName);
        var replication = new InMemoryReplicationHost(TimeProvider.System);
        await using var node = await SecureServer.StartAsync(
            server.Authority, replication, options => options with { BackupDirectory = folder });
        await Eventually.TrueAsync(
            () => replication.Current is { Identity: not null, FeatureLevel: FeatureLevels.Newest });

        // An adoption just after the handshake closes the connection, and so may cut off the first call.
        var failure = await Eventually.ResultAsync(
            () => Assert.ThrowsAsync<RpcException>(() => PauseAsync("operator")),
            refusal => refusal.StatusCode == StatusCode.Unauthenticated);

        failure.Status.Detail.Should().ContainAll("operator/anna was revoked", "newest.jsonl", "ca.key");
        replication.Current.Pauses.Should().BeEmpty();
        await PauseAsync("operator token");

        Task PauseAsync(string caller) =>
            new Admin.OperationsService.OperationsServiceClient(server.GetChannel(caller, node.Grpc))
                .PauseSchedulingAsync(new() { Kind = "repair" }).ResponseAsync;

        void WriteBackup(string file, ulong number, long clockUnixMs, string name)
        {
            var state = server.Replication.Current with
            {
                Identity = new(number, new string((char)('0' + number), 32)),
                ClockUnixMs = clockUnixMs,
                Revocations = [new(name, now + 60_000, 1) { BlockedUnixMs = 1 }],
            };
            var parts = SnapshotCodec.Encode(state, format, partBytes: 1024).SelectMany(part => part.ToArray());
            File.WriteAllBytes(Path.Combine(folder, file), [.. parts]);
        }
    }

    [Fact]
    public async Task ResetCluster_RefusesTheFirstChangeOfANameThatItsOwnBackupRevokes()
    {
        var folder = Path.GetDirectoryName(server.Authority.CertificatePath)!;
        var replication = server.Replication;
        replication.Apply(TestCluster.Registration(1));
        replication.Apply(TestCluster.Heartbeat(1));
        replication.Apply(new CreateCollection("docs", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
        var lostState = replication.Current with { Revocations = [new("anna", 1, 1) { BlockedUnixMs = 1 }] };
        var parts = SnapshotCodec.Encode(lostState, FeatureLevels.Newest, partBytes: 1024);
        await File.WriteAllBytesAsync(Path.Combine(folder, "own.jsonl"), [.. parts.SelectMany(part => part.ToArray())]);

        await using var node = await SecureServer.StartAsync(
            server.Authority, replication, options => options with { BackupDirectory = folder });

        await Eventually.ResultAsync(
            () => Assert.ThrowsAsync<RpcException>(() =>
                new Admin.OperationsService.OperationsServiceClient(server.GetChannel("operator", node.Grpc))
                    .PauseSchedulingAsync(new() { Kind = "repair" }).ResponseAsync),
            refusal => refusal.StatusCode == StatusCode.Unauthenticated);
        replication.Current.Pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Callers_CallAnOldCredentialOfAnAdmittedNameRevoked()
    {
        await ListCollectionsAsync("gateway token");
        var name = $"gateway/{TokenName}";

        await Connect("operator").RevokeNameAsync(new() { Name = name });
        await Connect("operator").AdmitNameAsync(new() { Name = name });

        var callers = await Connect("operator").ListCallersAsync(new() { Name = TokenName });
        callers.Credentials.Where(each => each.Revoked).Select(each => each.Role).Should().Equal("gateway");
    }

    [Fact]
    public void Credential_OfABlockedName_IsRefusedWhateverItsDate()
    {
        var credential = new Credential(new Identity(Role.Worker, "w1:9191"), long.MaxValue);

        credential.DescribeRevocation([new("worker/w1:9191", 1, 1) { BlockedUnixMs = 1 }])
            .Should().ContainAll("access admit worker/w1:9191", "reused address");
    }

    [Theory]
    [InlineData(-600, 0)]
    [InlineData(10, 10)]
    [InlineData(600, 60)]
    public async Task Admit_ByACallerWithAnotherClock_TakesTheLaterTimeWithinAnHour(int minutes, int expectedMinutes)
    {
        var now = DateTimeOffset.UtcNow;

        await RevokeAsync("tom", callerUnixMs: now.AddMinutes(30).ToUnixTimeMilliseconds());

        var response = await Connect("operator")
            .AdmitNameAsync(new() { Name = "tom", CallerUnixMs = now.AddMinutes(minutes).ToUnixTimeMilliseconds() });

        DateTimeOffset.FromUnixTimeMilliseconds(response.Revocation.IssuedUpToUnixMs)
            .Should().BeCloseTo(now.AddMinutes(expectedMinutes), Eventually.Limit);
    }

    [Theory]
    [InlineData("operator", long.MinValue, true)]
    [InlineData("operator", 1_000, true)]
    [InlineData("operator", 1_001, false)]
    [InlineData("peer", 0, false)]
    public void Credential_IsRevokedUpToTheMillisecond_UnlessItIsANodes(string role, long issuedUnixMs, bool isRevoked)
    {
        Identity.TryParseRoleAndName(role, "2", out var holder).Should().BeTrue();
        var credential = new Credential(holder!, issuedUnixMs);

        (credential.DescribeRevocation([new("2", 1_000, 0)]) is not null).Should().Be(isRevoked);
        credential.DescribeRevocation([new("3", 1_000, 0)]).Should().BeNull();
    }

    [Fact]
    public async Task Calls_AdmittedBeforeTheNodeKnewOfTheRevocation_AreRefused()
    {
        var channel = server.GetChannel("operator token", server.Server.Grpc);
        server.Replication.Pause();
        var waitingReads = server.Replication.PendingReadCount;
        var change = new Admin.OperationsService.OperationsServiceClient(channel)
            .PauseSchedulingAsync(new() { Kind = "repair" }).ResponseAsync;
        var read = ListCollectionsAsync("operator token");
        await Eventually.TrueAsync(() => server.Replication.PendingReadCount >= waitingReads + 2);

        server.Replication.Apply(new RevokeName(TokenName, IssuedUpToUnixMs: 1));
        server.Replication.Resume();

        (await Assert.ThrowsAsync<RpcException>(() => change)).StatusCode.Should().Be(StatusCode.Unauthenticated);
        (await read).StatusCode.Should().Be(StatusCode.Unauthenticated);
        server.Replication.Current.Pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Revoke_OneOfTwoTokensOnAConnection_EndsOnlyItsWatch()
    {
        var client = new Admin.WatchService.WatchServiceClient(server.GetChannel("none", server.Server.Grpc));
        using var revoked = client.Watch(new(), CreateHeaders("viewer"));
        using var other = client.Watch(new(), CreateHeaders("scrubber"));
        await revoked.ResponseStream.MoveNext();
        await other.ResponseStream.MoveNext();

        await RevokeAsync($"viewer/{TokenName}");

        await Assert.ThrowsAsync<RpcException>(() => ReadToEndAsync(revoked.ResponseStream));
        server.Replication.Apply(new StateMachine.Settings.UpdateSettings([new("max_workers", 500)]));
        (await other.ResponseStream.MoveNext()).Should().BeTrue();

        static Metadata CreateHeaders(string role) =>
            new() { { "authorization", $"Bearer {SecureServer.GetToken(role)}" } };
    }

    [Theory]
    [InlineData("viewer", "viewer/anna")]
    [InlineData("viewer token", TokenName)]
    public async Task Revoke_AViewerOfThePage_EndsItsFeed(string caller, string name)
    {
        using var http = server.CreateHttpClient(caller);
        await using var feed = await http.GetStreamAsync(new Uri(server.Server.Http, "/ui/api/feed"));

        await RevokeAsync(name);

        await Assert.ThrowsAnyAsync<IOException>(() => feed.CopyToAsync(Stream.Null).WaitAsync(Eventually.Limit));
    }

    [Fact]
    public async Task Revoke_AClientThatKeepsItsConnectionBusy_ClosesItWithinAMinute()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var replication = new InMemoryReplicationHost(time);
        await using var node = await SecureServer.StartAsync(server.Authority, replication, options => options, time);

        // Anybody may make this call, so only the connection's end stops it.
        using var watch = new Grpc.Health.V1.Health.HealthClient(server.GetChannel("gateway", node.Grpc)).Watch(new());
        await watch.ResponseStream.MoveNext();
        var reading = ReadToEndAsync(watch.ResponseStream);
        replication.Apply(new RevokeName("edge", time.GetUtcNow().ToUnixTimeMilliseconds()));

        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return reading.IsCompleted;
        });

        (await Assert.ThrowsAsync<RpcException>(() => reading)).StatusCode.Should().Be(StatusCode.Unavailable);
    }

    private static async Task ReadToEndAsync<T>(IAsyncStreamReader<T> stream) =>
        await stream.ReadAllAsync().CountAsync().AsTask().WaitAsync(Eventually.Limit);

    private Admin.AccessService.AccessServiceClient Connect(string caller) =>
        new(server.GetChannel(caller, server.Server.Grpc));

    private Task<Status> ListCollectionsAsync(string caller) =>
        server.CallAsync(caller, $"/{PlacementService.Descriptor.FullName}/ListCollections", MethodType.Unary);

    private Task<Admin.RevokeNameResponse> RevokeAsync(string name, bool force = true, long callerUnixMs = 0) =>
        Connect("operator")
            .RevokeNameAsync(new() { Name = name, Force = force, CallerUnixMs = callerUnixMs }).ResponseAsync;
}
