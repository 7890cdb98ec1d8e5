using System.IO.Pipes;
using Microsoft.Win32.SafeHandles;
using Serilog;
using Serilog.Formatting.Compact;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class PipeSinkTests
{
    [Fact]
    public void Emit_AfterTheReaderHasGone_Throws()
    {
        using var reader = new AnonymousPipeServerStream(PipeDirection.In);
        using var writeEnd = reader.ClientSafePipeHandle;
        using var handle = new SafeFileHandle(writeEnd.DangerousGetHandle(), ownsHandle: false);
        using var pipe = new FileStream(handle, FileAccess.Write, bufferSize: 0);
        using var logger = new LoggerConfiguration().AuditTo.Sink(new PipeSink(new RenderedCompactJsonFormatter(), pipe, Stream.Null)).CreateLogger();

        logger.Information("delivered");
        using (var lines = new StreamReader(reader))
        {
            lines.ReadLine().Should().Contain("delivered");
        }

        // A child process of another test holds the read end between its fork and exec. A write then succeeds, or waits.
        var writeMoreThanThePipeHolds = () => logger.Information("{Text}", new string('x', 1 << 20));

        writeMoreThanThePipeHolds.Should().Throw<AggregateException>().WithInnerException<IOException>();
    }
}
