using System.Net.Http.Headers;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Tests.Diagnostics;

namespace Vectron.PlacementDriver.Server.Tests.Security;

[Collection(NonParallelCollection.Name)]
public sealed class SecurityMetricsTests(SecureServer server) : IClassFixture<SecureServer>
{
    [Fact]
    public async Task Metrics_AfterARefusedCall_IncludeTheRefusalAndTheCertificateExpiry()
    {
        await server.CallAsync("none", "/vectron.placementdriver.v1.PlacementService/ListWorkers", MethodType.Unary);
        using var client = new HttpClient(server.Authority.CreateHttpHandler(clientCertificate: null));
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", SecureServer.GetToken("gateway"));

        var metrics = await client.GetStringAsync(new Uri(server.Server.Http, "/metrics"));

        metrics.Should().MatchRegex("vectron_pd_calls_refused_total\\{[^}]*status=\"Unauthenticated\"[^}]*\\} [1-9]")
            .And.MatchRegex("vectron_pd_certificate_not_after_seconds[^ ]* [0-9]{10}");
    }
}
