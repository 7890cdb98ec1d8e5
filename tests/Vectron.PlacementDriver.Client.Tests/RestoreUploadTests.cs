using System.IO.Compression;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests;

public sealed class RestoreUploadTests
{
    private const int MaxPartBytes = 256 * 1024;

    [Theory]
    [InlineData(100)]
    [InlineData(4 * 1024 * 1024)]
    [InlineData((4 * 1024 * 1024) + 1)]
    public async Task RestoreBackup_OfAnySize_SendsNumberedPartsThatHoldTheFile(int length)
    {
        var file = RandomNumberGenerator.GetBytes(length);
        var requests = new List<object>();
        await using var node = await FakeDriverNode.StartAsync(request =>
        {
            requests.Add(request);
            return request switch
            {
                BeginRestoreRequest => new BeginRestoreResponse { RestoreId = 7, MostPartBytes = MaxPartBytes },
                AddRestorePartRequest => new AddRestorePartResponse(),
                _ => new FinishRestoreResponse(),
            };
        });
        await using var client = PatientClient.Create(node.Address);

        await client.Admin.RestoreBackupAsync(new MemoryStream(file));

        var parts = requests.OfType<AddRestorePartRequest>().ToArray();
        parts.Select(part => part.Number).Should().Equal(Enumerable.Range(0, parts.Length));
        parts.Select(part => part.Data.Length).Should().OnlyContain(bytes => bytes > 0 && bytes <= MaxPartBytes);
        var sent = parts.SelectMany(part => part.Data.ToByteArray()).ToArray();
        var sha256 = Convert.ToHexStringLower(SHA256.HashData(sent));
        requests[^1].Should().Be(new FinishRestoreRequest { RestoreId = 7, Parts = parts.Length, Sha256 = sha256 });
        await using var received = new GZipStream(new MemoryStream(sent), CompressionMode.Decompress);
        (await SHA256.HashDataAsync(received)).Should().Equal(SHA256.HashData(file));
    }
}
