using System.Net.Sockets;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests certificates from intermediate authorities, with only the root in the file of authorities.</summary>
public sealed class CertificateChainTests : IAsyncLifetime
{
    private readonly FakeTimeProvider time = new(DateTimeOffset.UtcNow);
    private TestAuthority root = null!;
    private RunningServer server = null!;
    private int connectionCount;

    private Credentials Credentials => server.Services.GetRequiredService<Credentials>();

    public async Task InitializeAsync()
    {
        root = TestAuthority.Create();
        server = await SecureServer.StartAsync(root, new InMemoryReplicationHost(time), options => options, time);
        await RenewNodeCertificateAsync();
    }

    public async Task DisposeAsync()
    {
        await server.DisposeAsync();
        await root.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Client_AfterRenewalsUnderNewIntermediates_IsStillAccepted()
    {
        await using var client = CreateClient(await root.IssueChainFilesAsync("edge", "vectron://1/gateway/edge"));
        await client.ListCollectionsAsync(new ListCollectionsRequest());

        // The node closes the connection after a renewal, and only an operator may rebalance.
        await root.IssueChainFilesAsync("edge", "vectron://1/operator/anna");
        await RenewNodeCertificateAsync();

        Exception? failure;
        var calls = 0;
        do
        {
            failure = await Record.ExceptionAsync(() => client.RebalanceAsync(new RebalanceRequest()));
        }
        while (failure is PlacementDriverException { StatusCode: Grpc.Core.StatusCode.PermissionDenied } && ++calls < 5_000);
        failure.Should().BeNull();
    }

    [Fact]
    public async Task Chain_JoinedFromFilesWithByteOrderMarks_IsAccepted()
    {
        var (certificate, key) = await root.IssueChainFilesAsync("anna", "vectron://1/operator/anna");
        var parts = PemFile.ReadChain(certificate).Select(part => $"\uFEFF{part.ExportCertificatePem()}\r\n").ToArray();
        var joined = root.WriteFile("joined.pem", string.Concat(parts));
        await using var client = CreateClient((joined, key));

        PemFile.ReadChain(joined).Should().HaveSameCount(parts);
        (await client.ListCollectionsAsync(new ListCollectionsRequest())).Value.Collections.Should().BeEmpty();
    }

    [Fact]
    public async Task Client_WithoutItsIntermediate_IsToldWhatIsMissing()
    {
        var (certificate, key) = await root.IssueChainFilesAsync("anna", "vectron://1/operator/anna");
        await using var client = CreateClient(
            (root.WriteFile("leaf.pem", PemFile.ReadChain(certificate)[0].ExportCertificatePem()), key));

        await FluentActions.Awaiting(() => client.ListCollectionsAsync(new ListCollectionsRequest()))
            .Should().ThrowAsync<PlacementDriverException>().WithMessage("*intermediate authority, append its certificate*");
    }

    [Fact]
    public async Task Client_WithAnExpiredIntermediate_IsToldWhichCertificateExpired()
    {
        await using var client = CreateClient(await root.IssueChainFilesAsync("anna", "vectron://1/operator/anna", DateTimeOffset.UtcNow.AddDays(-1)));

        await FluentActions.Awaiting(() => client.ListCollectionsAsync(new ListCollectionsRequest()))
            .Should().ThrowAsync<PlacementDriverException>().WithMessage("*depends on the certificate*CN=authority*is valid from*");
    }

    [Fact]
    public void Client_WithOnlyAnIntermediateAsItsAuthority_AsksForTheRoot() => FluentActions.Invoking(() => new PlacementDriverClient(new PlacementDriverClientOptions
    {
        Addresses = [server.Grpc.Authority],
        Security = new ClientSecurity { CaFile = root.WriteFile("middle.pem", Credentials.Current.Tls.Context.IntermediateCertificates[0].ExportCertificatePem()) },
    })).Should().Throw<ArgumentException>().WithMessage("*add the root authority*");

    [Fact]
    public async Task Peer_AfterARenewalUnderANewIntermediate_ConnectsAgain()
    {
        using var channel = ConnectAsPeer();
        var peer = new PeerService.PeerServiceClient(channel);
        await peer.HelloAsync(new HelloRequest());

        await RenewNodeCertificateAsync();

        for (var calls = 0; calls < 5_000 && connectionCount < 2; calls++)
        {
            await peer.HelloAsync(new HelloRequest());
        }

        connectionCount.Should().Be(2);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Peer_AfterItsCertificateExpired_KeepsItsConnection()
    {
        await RenewNodeCertificateAsync(time.GetUtcNow().AddMinutes(3));
        using var channel = ConnectAsPeer();
        var peer = new PeerService.PeerServiceClient(channel);

        for (var minute = 0; minute < 6; minute++)
        {
            await peer.HelloAsync(new HelloRequest());
            time.Advance(TimeSpan.FromMinutes(1));
        }

        connectionCount.Should().Be(1);
    }

    private async Task RenewNodeCertificateAsync(DateTimeOffset? notAfter = null)
    {
        var before = Credentials.Current;
        await root.IssueChainFilesAsync("node-1", "vectron://1/peer/1", notAfter);

        // The node's own check may get there first.
        Credentials.Refresh();
        await before.Superseded.WaitAsync(TimeSpan.FromMinutes(1));
    }

    private PlacementDriverClient CreateClient((string Certificate, string Key) files) => new(new PlacementDriverClientOptions
    {
        Addresses = [server.Grpc.Authority],
        Security = new ClientSecurity { CaFile = root.CertificatePath, CertificateFile = files.Certificate, KeyFile = files.Key },
    });

    // The node calls itself, so that both sides of the handshake are the product's.
    private GrpcChannel ConnectAsPeer()
    {
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = async (context, cancellationToken) =>
            {
                Interlocked.Increment(ref connectionCount);
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
        server.Services.GetRequiredService<PeerTls>().ConfigureHandler(handler, nodeId: 1);
        return GrpcChannel.ForAddress(server.Raft, new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true });
    }
}
