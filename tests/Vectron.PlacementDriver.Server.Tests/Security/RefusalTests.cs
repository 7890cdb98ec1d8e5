using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests the errors returned to refused callers, and the endpoints that need no credentials.</summary>
public sealed class RefusalTests(SecureServer server) : IClassFixture<SecureServer>
{
    private const string ListWorkersPath = "/vectron.placementdriver.v1.PlacementService/ListWorkers";

    // The first value selects the caller's credentials. "server only" is a certificate that only a server may use.
    // "no name" and "two names" are certificates with zero and two vectron:// names. In the reason, * is a wildcard.
    [Theory]
    [InlineData("none", "neither a client certificate nor a bearer token was presented")]
    [InlineData("unknown token", "the bearer token is not known to this node")]
    [InlineData("wrong authority", "* is not signed by an authority that this cluster trusts: its issuer *")]
    [InlineData("expired", "* is valid from * to * only")]
    [InlineData("server only", "* may not be used for this side of a TLS connection (extended key usage)")]
    [InlineData("no name", "* has 0 subject alternative names of the form vectron://CLUSTER_ID/ROLE/NAME *, but must have exactly one")]
    [InlineData("two names", "* has 2 subject alternative names of the form *, but must have exactly one")]
    [InlineData("wrong cluster", "* is for vectron://2/operator/anna in cluster 2, but this is cluster 1")]
    public async Task Call_WithMissingOrInvalidCredentials_FailsAsUnauthenticatedWithTheReason(string caller, string reason)
    {
        var status = await server.CallAsync(caller, ListWorkersPath, MethodType.Unary);

        status.StatusCode.Should().Be(StatusCode.Unauthenticated);
        status.Detail.Should().Match(reason);
    }

    [Fact]
    public async Task Call_WithTheWrongRole_IsDeniedAndNamesTheCallerAndRequiredRole()
    {
        var status = await server.CallAsync("gateway", ListWorkersPath.Replace("ListWorkers", "DrainWorker", StringComparison.Ordinal), MethodType.Unary);

        status.Should().Be(new Status(
            StatusCode.PermissionDenied,
            "gateway/edge may not call /vectron.placementdriver.v1.PlacementService/DrainWorker: that needs the role operator"));
    }

    // Minimal encoding keeps the raw header readable for people and for clients that do not decode it.
    [Fact]
    public async Task Refusal_PercentEncodesOnlyWhatTheProtocolRequires()
    {
        using var client = new HttpClient(server.CreateHandler("none"));
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(server.Server.Grpc, ListWorkersPath)) { Version = HttpVersion.Version20 };

        using var response = await client.SendAsync(request);

        response.Headers.GetValues("grpc-message").Should().Equal("neither a client certificate nor a bearer token was presented");
        EncodedStatus.Of(new Status(StatusCode.NotFound, "100% 'é'\n")).Message.Should().Be("100%25 '%C3%A9'%0A");
    }

    [Fact]
    public async Task UnknownMethod_IsReportedAsUnimplementedOnlyToAuthenticatedCallers()
    {
        (await server.CallAsync("gateway", "/vectron.placementdriver.v1.PlacementService/Nothing", MethodType.Unary))
            .StatusCode.Should().Be(StatusCode.Unimplemented);
        (await server.CallAsync("none", "/vectron.placementdriver.v1.PlacementService/Nothing", MethodType.Unary))
            .StatusCode.Should().Be(StatusCode.Unauthenticated);
    }

    // In the credentials, a role such as "gateway" stands for that role's token. "Basic nobody" has an empty password.
    [Theory]
    [InlineData("/healthz", "", 200)]
    [InlineData("/readyz", "", 200)]
    [InlineData("/metrics", "", 401)]
    [InlineData("/metrics", "Bearer unknown", 401)]
    [InlineData("/metrics", "Digest x", 401)]
    [InlineData("/metrics", "Basic nobody", 401)]
    [InlineData("/metrics", "Bearer gateway", 200)]
    [InlineData("/metrics", "Basic gateway", 200)]
    [InlineData("/debug/state", "Basic gateway", 403)]
    [InlineData("/debug/state", "Basic operator", 200)]
    [InlineData("/nothing", "", 404)]
    [Trait("Category", "Long")]
    public async Task HttpRequest_WithOrWithoutToken_ReturnsTheStatusThatThePolicyRequires(string path, string credentials, int expectedStatusCode)
    {
        await Eventually.TrueAsync(() => server.Replication.Current.Identity is not null);
        using var client = new HttpClient(server.Authority.CreateHttpHandler(clientCertificate: null));
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(server.Server.Http, path));
        request.Headers.Authorization = credentials.Split(' ') switch
        {
            ["Bearer", var role] => new AuthenticationHeaderValue("Bearer", SecureServer.GetToken(role)),
            ["Basic", "nobody"] => new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes("anybody:"))),
            ["Basic", var role] => new AuthenticationHeaderValue(
                "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes("prometheus:" + SecureServer.GetToken(role)))),
            [var scheme, var rest] => new AuthenticationHeaderValue(scheme, rest),
            _ => null,
        };

        using var response = await client.SendAsync(request);

        ((int)response.StatusCode).Should().Be(expectedStatusCode);
        if (response.StatusCode == HttpStatusCode.Unauthorized)
        {
            response.Headers.WwwAuthenticate.Should().ContainSingle(challenge => challenge.Scheme == "Basic");
        }
    }

    [Fact]
    public void Endpoints_OfEveryListener_HaveAnAccessRule()
    {
        var endpoints = server.Server.Services.GetRequiredService<EndpointDataSource>().Endpoints;

        endpoints.Should().NotBeEmpty();
        endpoints.Where(endpoint => AccessPolicy.Of(endpoint) is null && !endpoint.DisplayName!.Contains("Unimplemented", StringComparison.Ordinal))
            .Select(endpoint => endpoint.DisplayName).Should().BeEmpty(
                "with TLS, an endpoint without a rule in AccessPolicy is refused for all callers");
    }
}
