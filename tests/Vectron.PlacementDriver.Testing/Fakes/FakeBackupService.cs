using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Testing.Fakes;

/// <summary>Forwards backup calls to a test's handler.</summary>
internal sealed class FakeBackupService(FakeDriverNode.Handler handler) : BackupService.BackupServiceBase
{
    public override async Task<BeginRestoreResponse> BeginRestore(BeginRestoreRequest request, ServerCallContext context) =>
        (BeginRestoreResponse)await handler(request, context);

    public override async Task<AddRestorePartResponse> AddRestorePart(
        AddRestorePartRequest request, ServerCallContext context) =>
        (AddRestorePartResponse)await handler(request, context);

    public override async Task<FinishRestoreResponse> FinishRestore(
        FinishRestoreRequest request, ServerCallContext context) =>
        (FinishRestoreResponse)await handler(request, context);
}
