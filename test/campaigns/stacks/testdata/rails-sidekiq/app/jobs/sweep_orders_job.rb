class SweepOrdersJob
  include Sidekiq::Job

  def perform
    Order.where(awarded: false).ids.each { |id| AwardPointsJob.perform_async(id) }
  end
end
