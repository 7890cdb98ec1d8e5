using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>The command line warns about the certificate that it runs with.</summary>
public sealed class OwnCertificateTests
{
    private const string Identity = "vectron://1/operator/anna";

    // The test authority's certificates begin 20 days ago, so five days are a fifth of this lifetime.
    [Theory]
    [InlineData(4.9, true)]
    [InlineData(5.1, false)]
    public async Task Warning_NeedsLessThanAFifthOfTheLifetime(double daysLeft, bool warns)
    {
        await using var authority = TestAuthority.Create();
        var now = DateTimeOffset.UtcNow;
        var files = authority.IssueCertificateFiles("anna", Identity, now.AddDays(daysLeft));

        (CertificateChecks.FindWarning(files.Certificate, now) is not null).Should().Be(warns);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Command_WithAnExpiringIntermediate_NamesThatAuthorityOnStandardErrorAndInDoctor()
    {
        await using var authority = TestAuthority.Create();
        var inTwoDays = DateTimeOffset.UtcNow.AddDays(2);
        var own = await authority.IssueChainFilesAsync("anna", Identity, inTwoDays);
        var node = await authority.IssueChainFilesAsync("node", "vectron://1/peer/1", inTwoDays);
        await using var cluster = ProcessCluster.Create(
            1, "-tls-cert", node.Certificate, "-tls-key", node.Key, "-tls-ca", authority.CertificatePath);
        cluster.Nodes[0].Start();
        string[] arguments =
        [
            "--address", cluster.Nodes[0].Addresses.Grpc,
            "--ca", authority.CertificatePath, "--cert", own.Certificate, "--key", own.Key,
        ];

        var workers = await Eventually.ResultAsync(
            () => InProcessCli.RunAsync(["workers", .. arguments]), run => run.ExitCode == 0);
        var doctor = await InProcessCli.RunAsync(["doctor", .. arguments]);

        workers.Errors.Should().Match("warning: the authority 'CN=authority *' of your certificate *anna.pem expires*");
        workers.Output.Should().NotContain("certificate");
        doctor.Output.Should().Match("*the authority 'CN=authority *' of the certificate of node 1*")
            .And.Match("*the certificate of the authority 'CN=authority *' expires at *: operator/anna*");
    }
}
