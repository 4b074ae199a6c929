# Awards the points of an order once, however often it runs.
class AwardPointsJob
  include Sidekiq::Job

  def perform(order_id)
    order = Order.find(order_id)
    order.with_lock do
      next if order.awarded?

      order.update!(awarded: true)
      order.customer.increment!(:points, 10)
    end
  end
end
