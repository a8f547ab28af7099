import NIOCore
import NIOPosix

/// Carries a session over a TCP connection, or over the socket that a ProxyCommand has for its input and output.
///
/// Besides TCP_NODELAY, set at connect, TCP_QUICKACK is armed again after every receive: the kernel's delayed
/// acknowledgement costs 40 ms at each first exchange otherwise.
final class SocketCarrier: ChannelInboundHandler, ChannelOutboundHandler, Carrier {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    /// Unread bytes of a session above which its socket is not read.
    private static let unreadLimit = 4 * 1024 * 1024
    private static let quickAck = ChannelOptions.Types.SocketOption(
        level: .tcp,
        name: NIOBSDSocket.Option(rawValue: 12)
    )

    private let session: SSHSession
    private let link: ProxyLink?
    private var context: ChannelHandlerContext?
    private var readIsHeld = false
    private var isOver = false

    init(for session: SSHSession, through link: ProxyLink? = nil) {
        self.session = session
        self.link = link
    }

    // MARK: Carrier

    func transmit(_ bytes: ByteBuffer) {
        guard let context else { return }
        context.writeAndFlush(wrapOutboundOut(bytes), promise: nil)
    }

    var hasRoom: Bool { context?.channel.isWritable ?? false }

    func inputWasConsumed() {
        guard readIsHeld, session.edge.unread <= Self.unreadLimit else { return }
        readIsHeld = false
        context?.read()
    }

    func shut() {
        isOver = true
        context?.close(promise: nil)
        link?.end()
    }

    // MARK: Channel handler

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

    func read(context: ChannelHandlerContext) {
        if session.edge.unread > Self.unreadLimit {
            readIsHeld = true
        } else {
            context.read()
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isOver else { return }
        session.receive(unwrapInboundIn(data))
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        guard !isOver else { return }
        if link == nil { try? context.channel.syncOptions?.setOption(Self.quickAck, value: 1) }
        session.pump()
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if !isOver, context.channel.isWritable { session.pump() }
    }

    func channelInactive(context: ChannelHandlerContext) { linkEnded("the server closed the connection") }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        let reason = (error as? IOError).map { SystemError.text($0.errnoCode) } ?? "\(error)"
        linkEnded(reason)
        context.close(promise: nil)
    }

    private func linkEnded(_ reason: String) {
        guard !isOver else { return }
        isOver = true
        guard let link else { return session.carrierEnded(reason) }
        // The socket closes a moment before the proxy process can say why.
        let bound = NIOLoopBound((session, link), eventLoop: session.loop)
        link.end().whenSuccess { code in
            let (session, link) = bound.value
            session.carrierEnded(link.story(of: code), isTurnedAway: link.wasTurnedAway)
        }
    }
}
