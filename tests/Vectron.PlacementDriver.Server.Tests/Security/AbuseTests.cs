using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Tests.Diagnostics;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>
/// While some clients abuse HTTP, the server stays up and serves the others. <c>security-figures.sh</c> measures the
/// cost in memory and time.
/// </summary>
[Collection(NonParallelCollection.Name)]
public sealed class AbuseTests : IAsyncLifetime
{
    // Ends an attack if the server does not close the connection first.
    private static readonly TimeSpan AttackTimeLimit = TimeSpan.FromSeconds(1);

    private RunningServer server = null!;

    public static TheoryData<string> Attacks => [.. Attack.All.Select(attack => attack.Name)];

    public async Task InitializeAsync() =>
        server = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Theory]
    [MemberData(nameof(Attacks))]
    public async Task Server_UnderAttack_ServesOtherClients(string name)
    {
        var attack = Attack.All.Single(candidate => candidate.Name == name);
        var target = attack.ListenerKind == "http" ? server.Http : server.Grpc;
        using var http = new HttpClient { BaseAddress = server.Http };

        var attacks = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => attack.TryAsync(target, AttackTimeLimit)));
        do
        {
            await ShouldServeAsync(http);
        }
        while (!attacks.IsCompleted);

        await attacks;
        await ShouldServeAsync(http);
    }

    [Fact]
    public async Task Connection_ThatFloods_IsClosedAndNewConnectionsFromItsAddressAreDelayed()
    {
        var existingConnection = await RawHttp2.ConnectAsync(server.Grpc, CancellationToken.None);
        await existingConnection.FlushAsync(CancellationToken.None);

        for (var i = 0; i < 3; i++)
        {
            await FluentActions.Awaiting(FloodAsync).Should().ThrowAsync<IOException>("the server closes the connection");
        }

        await using var newConnection = await RawHttp2.ConnectAsync(server.Grpc, CancellationToken.None);
        await newConnection.FlushAsync(CancellationToken.None);
        (await newConnection.IsAnsweredAsync(TimeSpan.FromMilliseconds(300))).Should().BeFalse("a new connection is delayed");
        (await existingConnection.IsAnsweredAsync(TimeSpan.FromSeconds(20))).Should().BeTrue("an existing connection is not delayed");
        (await newConnection.IsAnsweredAsync(TimeSpan.FromSeconds(20))).Should().BeTrue();
        await existingConnection.DisposeAsync();
        await server.Placement.ListCollectionsAsync(new ListCollectionsRequest(), deadline: DateTime.UtcNow.AddSeconds(20));
    }

    [Fact]
    public async Task Message_LargerThanAllowed_IsRefusedWithAStatus()
    {
        var request = new CreateCollectionRequest { Name = new string('x', 5 * 1024 * 1024), Dimension = 4 };

        var failure = await FluentActions.Awaiting(() => server.Placement.CreateCollectionAsync(request).ResponseAsync)
            .Should().ThrowAsync<RpcException>();

        failure.Which.StatusCode.Should().Be(StatusCode.ResourceExhausted);
    }

    // Sends more pings than the socket buffers can hold.
    private async Task FloodAsync()
    {
        await using var connection = await RawHttp2.ConnectAsync(server.Grpc, CancellationToken.None);
        for (var i = 0L; i < 2_000_000; i++)
        {
            connection.Frame(FrameType.Ping, 0, 0, BitConverter.GetBytes(i));
            await connection.FlushWhenLargeAsync(CancellationToken.None);
        }
    }

    // A stalled machine may miss one deadline, so the call is retried. A blocked server would miss the deadline of
    // every retry.
    private async Task ShouldServeAsync(HttpClient http)
    {
        for (var triesLeft = 2; !await IsServedAsync(); triesLeft--)
        {
            triesLeft.Should().BePositive("other clients must be served");
        }

        (await http.GetStringAsync(new Uri("/healthz", UriKind.Relative))).Should().Be("ok\n");
    }

    private async Task<bool> IsServedAsync()
    {
        try
        {
            _ = await server.Placement.ListCollectionsAsync(new ListCollectionsRequest(), deadline: DateTime.UtcNow.AddSeconds(20));
            return true;
        }
        catch (RpcException exception) when (exception.StatusCode == StatusCode.DeadlineExceeded)
        {
            return false;
        }
    }
}
